using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Machines.Etcd;

/// <summary>Keeps this machine's member, its data and its entry in etcd's list in agreement. No other machine adds it.</summary>
/// <remarks>One call at a time. Calls throw <see cref="ControlPlaneException"/> and <see cref="IOException"/>.</remarks>
/// <param name="notes">The keys of <see cref="EtcdNotes"/>.</param>
internal sealed class OwnSeat(EtcdSite site, EtcdChild child, EtcdSurveyor surveyor, IControlPlane notes, ILogger logger) : IAsyncDisposable
{
    /// <summary>After so many failed starts in a row, the data is taken to be damaged.</summary>
    private const int FailuresMax = 4;

    private static readonly TimeSpan WaitingLife = TimeSpan.FromSeconds(5);

    /// <summary>If the data was not the cause, replacing it again does not help either.</summary>
    private static readonly TimeSpan ReplacementInterval = TimeSpan.FromHours(1);

    /// <summary>Causes of a failed start that new data would not remove.</summary>
    private static readonly string[] MachineFaults = ["listen tcp", "no space left", "disk quota exceeded", "read-only file system"];

    private IControlPresence? _waiting;
    private long? _replaced;

    /// <summary>Takes at most one step, and returns whether it did.</summary>
    public async Task<bool> StepAsync(EtcdSurvey survey, bool isLearnerLost, CancellationToken cancellation)
    {
        if (survey.SeatAt(site.PeerUrl) is not { } seat)
        {
            await LeaveAsync();
            return await ApplyAsync(survey, cancellation);
        }

        await StopWaitingAsync();
        if (seat.IsHealthy || !IsBeyondRepair(seat, isLearnerLost) || !MembershipRule.MayRemove(survey, seat)) return false;

        // A member that has forgotten its votes and its log must never run under its old id.
        await surveyor.At(survey.Source).RemoveAsync(seat.Peer.Id, cancellation);
        _replaced = site.Time.GetTimestamp();
        Log.Replacing(logger, site.Files.HasData ? child.LastFailure ?? "it does not respond" : "its data is missing");
        await LeaveAsync();
        return true;
    }

    /// <summary>Stops the member, and sets its data aside.</summary>
    public async Task LeaveAsync()
    {
        await child.DisposeAsync();
        if (site.Files.HasData) Log.Left(logger);
        site.Files.SetAside();
    }

    public ValueTask DisposeAsync() => StopWaitingAsync();

    private bool IsBeyondRepair(EtcdSeat seat, bool isLearnerLost)
    {
        if (!child.IsActive) return true;
        if (_replaced is { } last && site.Time.GetElapsedTime(last) < ReplacementInterval) return false;

        var isOfMachine = MachineFaults.Any(fault => child.LastFailure?.Contains(fault, StringComparison.Ordinal) == true);
        return !isOfMachine && (child.Failures >= FailuresMax || (seat.Peer.IsLearner && isLearnerLost));
    }

    private async Task<bool> ApplyAsync(EtcdSurvey survey, CancellationToken cancellation)
    {
        var own = survey.Machines.FirstOrDefault(machine => machine.Name == site.Name && EtcdSite.PeerUrlOf(machine) == site.PeerUrl);
        if (!MembershipRule.IsNeeded(survey, own) || own!.Key != site.Identity.Own.Key)
        {
            await StopWaitingAsync();
            return false;
        }

        // A new member does not start if the list of members changes meanwhile, so a removal that is due comes first.
        if (survey.Learner is not null || survey.Seats.Any(seat => !seat.Stays && MembershipRule.MayRemove(survey, seat)))
        {
            if (_waiting?.Lost.IsCompleted == true) await StopWaitingAsync();
            _waiting ??= await notes.AnnounceAsync(EtcdNotes.WaitingPrefix + site.Name, "{}", WaitingLife, cancellation);
            return false;
        }

        child.Join(await surveyor.At(survey.Source).AddLearnerAsync(site.PeerUrl, cancellation));
        Log.Joined(logger);
        await EtcdNotes.RingAsync(notes, cancellation);
        return true;
    }

    private async ValueTask StopWaitingAsync()
    {
        if (_waiting is { } waiting) await waiting.DisposeAsync();
        _waiting = null;
    }
}
