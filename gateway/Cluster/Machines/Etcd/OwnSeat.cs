using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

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

    private static readonly TimeSpan JoinPauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan JoinPauseMax = TimeSpan.FromMinutes(5);

    /// <summary>Longer than a start or an election takes.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    /// <summary>Causes of a failed start that new data would not remove.</summary>
    private static readonly string[] MachineFaults = ["listen tcp", "no space left", "disk quota exceeded", "read-only file system"];

    private IControlPresence? _waiting;
    private long? _replaced;
    private long? _silentSince;

    /// <summary>How often a member was added since one was last healthy.</summary>
    private int _joins;

    /// <summary>Takes at most one step, and returns whether it did. Also tells the other machines why the member does not work.</summary>
    public async Task<bool> StepAsync(EtcdSurvey survey, bool isLearnerLost, CancellationToken cancellation)
    {
        if (survey.SeatAt(site.PeerUrl) is not { } seat)
        {
            _silentSince = null;
            await LeaveAsync();
            return await ApplyAsync(survey, cancellation);
        }

        await StopWaitingAsync();
        if (seat.IsHealthy)
        {
            (_joins, _silentSince) = (0, null);
            await PublishAsync(survey, null, cancellation);
            return false;
        }

        await DiagnoseAsync(survey, cancellation);
        if (!IsBeyondRepair(seat, isLearnerLost) || !MembershipRule.MayRemove(survey, seat)) return false;

        // A member that has forgotten its votes and its log must never run under its old id.
        await surveyor.At(survey.Source).RemoveAsync(seat.Peer.Id, cancellation);
        _replaced = site.Time.GetTimestamp();
        Log.Replacing(logger, child.LastFailure ?? (site.Files.HasData ? "it does not respond" : "its data is missing"));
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

    /// <summary>The first failure of a new member is ordinary: the list of members has changed meanwhile.</summary>
    private string? JoinFailure => _joins > 1 ? child.LastFailure : null;

    private async Task DiagnoseAsync(EtcdSurvey survey, CancellationToken cancellation)
    {
        // The member's own database may be behind the cluster.
        if (child.Refusal is not null) child.ClusterVersion = await surveyor.At(survey.Source).ClusterVersionAsync(cancellation);

        _silentSince ??= site.Time.GetTimestamp();
        var isSilent = site.Time.GetElapsedTime(_silentSince.Value) >= SilenceMax;
        await PublishAsync(survey, child.Problem ?? JoinFailure ?? (isSilent ? "it does not respond" : null), cancellation);
    }

    private bool IsBeyondRepair(EtcdSeat seat, bool isLearnerLost)
    {
        if (!child.IsActive) return true;
        if (child.Refusal is not null) return false;
        if (_replaced is { } last && site.Time.GetElapsedTime(last) < ReplacementInterval) return false;

        var isOfMachine = MachineFaults.Any(fault => child.LastFailure?.Contains(fault, StringComparison.Ordinal) == true);
        return !isOfMachine && (child.Failures >= FailuresMax || (seat.Peer.IsLearner && isLearnerLost));
    }

    private async Task<bool> ApplyAsync(EtcdSurvey survey, CancellationToken cancellation)
    {
        // A machine that cannot join must not say that it waits: the learner would be promoted, and two voters survive less than one.
        if (!await MayJoinAsync(survey, cancellation))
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
        _joins++;
        Log.Joined(logger);
        await EtcdNotes.RingAsync(notes, cancellation);
        return true;
    }

    private async Task<bool> MayJoinAsync(EtcdSurvey survey, CancellationToken cancellation)
    {
        var own = survey.Machines.FirstOrDefault(machine => machine.Name == site.Name && EtcdSite.PeerUrlOf(machine) == site.PeerUrl);
        if (own?.Key != site.Identity.Own.Key) return false;
        if (!MembershipRule.IsNeeded(survey, own))
        {
            await PublishAsync(survey, null, cancellation);
            return false;
        }

        child.ClusterVersion = await surveyor.At(survey.Source).ClusterVersionAsync(cancellation);
        var mayRun = await child.CheckProgramAsync() is not null;
        await PublishAsync(survey, child.Refusal ?? JoinFailure, cancellation);
        var pause = TimeSpan.FromTicks(Math.Min(JoinPauseMax.Ticks, JoinPauseMin.Ticks << Math.Clamp(_joins - 2, 0, 16)));
        return mayRun && (_joins < 2 || _replaced is not { } last || site.Time.GetElapsedTime(last) >= pause);
    }

    private Task PublishAsync(EtcdSurvey survey, string? fault, CancellationToken cancellation) =>
        survey.Notes.Faults.GetValueOrDefault(site.Name) == fault
            ? Task.CompletedTask
            : EtcdNotes.FaultOf(notes, site.Name).ChangeAsync(_ => fault is null ? null : new EtcdFault(fault), cancellation);

    private async ValueTask StopWaitingAsync()
    {
        if (_waiting is { } waiting) await waiting.DisposeAsync();
        _waiting = null;
    }
}
