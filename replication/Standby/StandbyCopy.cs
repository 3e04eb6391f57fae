using Gateway.Replication.Journal;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Standby;

/// <summary>
/// Keeps the rows of a standby up to date. Applies the entries that nodes send. If the journal begins after the rows, loads a
/// checkpoint first.
/// </summary>
/// <remarks>Any thread; replies are applied one after another.</remarks>
internal sealed class StandbyCopy(VolumeSite site, VolumeNews news, ILogger logger) : IDisposable
{
    private static readonly TimeSpan RestorePause = TimeSpan.FromSeconds(1);

    private readonly StandbyRows _rows = new(site.Rows!, site.Options.Store.StateHashEvery);
    private readonly SemaphoreSlim _writing = new(1);

    public ulong AppliedIndex => _rows.Applied.Index;

    /// <inheritdoc cref="StandbyRows.Handover"/>
    public JournalEntry? Handover => _rows.Handover;

    public CatchUp CatchUp { get; } = new(site.Time);

    public async Task TakeAsync(TailReply reply, CancellationToken cancellation)
    {
        await _writing.WaitAsync(cancellation);
        try
        {
            if (AppliedIndex < reply.Base.Index) await RestoreAsync(reply.Base, cancellation);
            else Apply(reply);
            if (AppliedIndex < reply.CommitHint) return;

            CatchUp.NoteCaughtUp();

            // A node that has just started, or that lags behind, knows of less than is committed.
            if (_rows.Applied.Epoch >= news.Record.Epoch && news.Owner is not null) await site.NoteCaughtUpAsync();
        }
        catch (InvariantException wrong)
        {
            StandbyLog.Diverged(logger, site.Options.Volume, wrong.Message);
            _rows.Replaced();
        }
        finally
        {
            _writing.Release();
        }
    }

    public void Dispose() => _writing.Dispose();

    private void Apply(TailReply reply)
    {
        var (before, began) = (AppliedIndex, site.Time.GetTimestamp());
        _rows.Apply(reply.Entries.Span, news.Record.HashesAcceptedThrough);
        CatchUp.NoteApplied(AppliedIndex - before, site.Time.GetElapsedTime(began));
    }

    // The journal no longer reaches back to the rows. Loads a checkpoint that the journal names.
    private async Task RestoreAsync(LogBase oldest, CancellationToken cancellation)
    {
        CatchUp.NoteRebuild();
        var record = news.Record;
        var volume = new VolumeEpoch(record.VolumeId, record.Epoch);
        site.Peers.UseTrays(null);
        var slices = new SliceClient(
            volume, site.Peers, new OwedSlices(), new SpilledSlices(site.Rows!), site.Options, site.Time);
        var search = new CheckpointSearch(site.Peers, new TailReading(record, site.Time));
        try
        {
            await new RowRebuild(search, slices, logger).RestoreAsync(oldest, site.Rows!, cancellation);
            _rows.Replaced();
        }
        catch (VolumeLostException missing)
        {
            // Nodes that have just started learn from an owner what is committed. Without one, the takeover reports what is missing.
            if (news.Owner is not null) StandbyLog.NotRestored(logger, site.Options.Volume, missing.Message);
            await Task.Delay(RestorePause, site.Time, cancellation);
        }
    }
}
