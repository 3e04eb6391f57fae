using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>
/// Keeps etcd small and exported. Every machine exports. The leader's machine does the rest, so members are defragmented one at a time.
/// </summary>
/// <remarks>One call at a time.</remarks>
internal sealed class EtcdUpkeep(EtcdSite site, EtcdSurveyor surveyor, IControlPlane control, ILogger logger)
{
    /// <summary>Nothing reads old revisions. These let a watch that lags a little continue without listing all values again.</summary>
    private const int RevisionsKept = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan ExportInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DefragmentTimeout = TimeSpan.FromMinutes(2);

    /// <summary>How long after a recovery the machines of the replaced etcd are looked for.</summary>
    public static readonly TimeSpan FormerWatch = TimeSpan.FromDays(90);

    private readonly Dictionary<string, (DateTimeOffset Time, TimeSpan Wait)> _done = [];

    public async Task RunAsync(EtcdMembership membership, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                if (membership.Survey is { } current) await StepAsync(current, stop);
                await Task.Delay(Pause, site.Time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The process stops.
        }
        catch (Exception error)
        {
            membership.Fail(error);
        }
    }

    /// <summary>Does what is due. A failure is logged, and the work is repeated later.</summary>
    public async Task StepAsync(EtcdSurvey survey, CancellationToken cancellation)
    {
        // Without any machine, a new etcd is still being filled.
        if (survey.Machines.Count == 0) return;

        await IfDueAsync("export", ExportInterval, () => DailyExports.WriteAsync(site, control, cancellation));
        if (survey.SeatAt(site.PeerUrl) is not { IsLeader: true, Status: { } status }) return;

        if (status.IsFull || status.UsedBytes > site.QuotaBytes / 2)
            await IfDueAsync(status.IsFull ? "free space in" : "shrink", RetryInterval, () => ShrinkAsync(survey, 0, cancellation));
        await IfDueAsync("compact", Interval, () => ShrinkAsync(survey, RevisionsKept, cancellation));
        if (survey.Notes.Founding is { } founding
            && site.Time.GetUtcNow().ToUnixTimeSeconds() - founding.Generation < FormerWatch.TotalSeconds)
        {
            var absent = founding.Former.Except(survey.Seats.Where(seat => seat.IsHealthy).Select(seat => seat.ClientUrl));
            await IfDueAsync(
                "stop a replaced", TimeSpan.Zero, () => Task.WhenAll(absent.Select(url => DeposeAsync(url, survey, cancellation))));
        }
    }

    // By the wall clock, as the names of the exports are. If that is set back, the work is due too.
    private async Task IfDueAsync(string work, TimeSpan interval, Func<Task> run)
    {
        var now = site.Time.GetUtcNow();
        if (_done.TryGetValue(work, out var last) && now >= last.Time && now - last.Time < last.Wait) return;

        try
        {
            await run();
            _done[work] = (now, interval);
        }
        catch (Exception error) when (error is ControlPlaneException or StartException or IOException or UnauthorizedAccessException)
        {
            _done[work] = (now, interval < RetryInterval ? interval : RetryInterval);
            Log.UpkeepFailed(logger, work, error.Message);
        }
    }

    private async Task ShrinkAsync(EtcdSurvey survey, int revisionsKept, CancellationToken cancellation)
    {
        using var leader = Patient(site.ClientUrl);
        var status = await leader.StatusAsync(cancellation);
        if (status.Revision > revisionsKept) await leader.CompactAsync(status.Revision - revisionsKept, cancellation);

        // A member responds to nothing while it is defragmented, so that waits until the others are healthy.
        if (!status.IsFull && !survey.Voters.All(voter => voter is { IsHealthy: true, Stays: true })) return;

        foreach (var seat in survey.Seats.Where(seat => seat.IsHealthy).OrderBy(seat => seat.IsLeader))
            await DefragmentAsync(seat, leader, status.IsFull, cancellation);
        if (!status.IsFull) return;

        await leader.ClearFullAsync(cancellation);
        Log.SpaceFreed(logger);
    }

    private async Task DefragmentAsync(EtcdSeat seat, EtcdAdministration leader, bool isFull, CancellationToken cancellation)
    {
        using var member = Patient(seat.ClientUrl);
        var status = await member.StatusAsync(cancellation);
        var isSparse = status.FileBytes > 2 * status.UsedBytes && status.FileBytes > site.QuotaBytes / 256;
        if (!seat.Peer.IsLearner)
        {
            if (isFull || isSparse) await member.DefragmentAsync(cancellation);
        }
        else if (isFull)
        {
            // A learner cannot be defragmented, and would raise the alarm again. Its machine adds a new one.
            await leader.RemoveAsync(seat.Peer.Id, cancellation);
            Log.Removed(logger, seat.Name);
        }
    }

    // The former machines cannot find out by themselves, because this etcd may refuse their certificates.
    private async Task DeposeAsync(string url, EtcdSurvey survey, CancellationToken cancellation)
    {
        if (await surveyor.StatusAsync(url, cancellation) is not { IsLearner: false }) return;

        var notes = surveyor.At(url).ValuesOf(EtcdSite.NotesId);
        if ((await EtcdNotes.ReadAsync(notes, cancellation)).Generation >= survey.Notes.Generation) return;

        var successor = ClusterJson.Write(survey.ToMemory(), EtcdJson.Default.EtcdMemory);
        if (await notes.CompareAndSetAsync(EtcdNotes.SuccessorKey, 0, successor, cancellation) is not null) Log.Deposed(logger, url);
    }

    private EtcdAdministration Patient(string url) =>
        new(new Uri(url), site.ClientOptions([]) with { AttemptTimeout = DefragmentTimeout }, site.Time);
}
