using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Decides when a machine tries an <see cref="AddressChange"/>, and when it goes on with the address that it had.</summary>
/// <param name="hasOld">Whether the machine has that address now.</param>
internal sealed class AddressWait(MachineDirectory directory, Func<bool> hasOld, TimeProvider time, ILogger logger)
{
    /// <summary>At boot, the interface of the cluster may come up after another one that also has a route to the other machines.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Returns when the machine can start.</summary>
    /// <param name="ask">True if the cluster has accepted an address.</param>
    public async Task RunAsync(Func<Task<bool>> ask, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        if (!hasOld()) Log.AwaitingAddress(logger, Grace.TotalSeconds);
        while (!hasOld())
        {
            var isDue = time.GetElapsedTime(began) >= Grace;
            if (isDue && await ask()) return;

            await Task.Delay(isDue ? Pause : LookAgain, time, stop);
        }

        // Only once, because etcd may have no majority without this machine. If the record has another address, the machine ends when it
        // reads that, and asks at its next start.
        if (directory.IsMoving) await ask();
    }
}
