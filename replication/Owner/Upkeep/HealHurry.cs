using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Lets heal copy as fast as the nodes can, even while clients are served, because a user waits for it.</summary>
internal sealed class HealHurry(Heal heal, OwedSlices owed, TimeProvider time)
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StandstillMax = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Returns when all nodes that are up have every slice, or when nothing more can be copied. A slice may have no good copy
    /// left.
    /// </summary>
    /// <param name="only">Slices to copy first and to wait for; null for all.</param>
    /// <param name="cancellation">Ends the hurry. Heal continues at its usual pace.</param>
    public async Task RunAsync(IReadOnlySet<SliceId>? only, CancellationToken cancellation)
    {
        using var hurry = heal.Pace.BeginHurry();
        if (only is not null) owed.Urgent = only;
        try
        {
            var (least, compared, since) = (long.MaxValue, 0L, time.GetTimestamp());
            for (var left = owed.CountDeliverable(only); left != 0; left = owed.CountDeliverable(only))
            {
                // The count grows while a node is compared.
                var isCounting = only is null && compared != heal.ComparedSlices;
                if (left < least || isCounting) (least, compared, since) = (left, heal.ComparedSlices, time.GetTimestamp());
                else if (time.GetElapsedTime(since) > StandstillMax) return;
                await Task.Delay(LookAgain, time, cancellation);
            }
        }
        finally
        {
            if (only is not null && owed.Urgent == only) owed.Urgent = null;
        }
    }
}
