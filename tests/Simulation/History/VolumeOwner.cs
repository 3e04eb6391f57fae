using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Simulation.History;

/// <summary>
/// The owner of the volume in one epoch: does on the caller's thread what <see cref="Sequencer"/> does on its own, with the same parts.
/// </summary>
internal sealed class VolumeOwner : IVolumeStore
{
    private const int EntriesInFlightMax = 4;

    private readonly SimulatedJournal _journal;
    private readonly GatewayRows _rows;
    private readonly SimulatedSlices _slices;
    private readonly JumpingClock _clock;
    private readonly WrongRule _rule;
    private readonly Faults _faults;
    private readonly Action _meanwhile;
    private readonly BatchFlow _flow;
    private readonly RowApplier _applier;
    private readonly SequencerContext _context;
    private readonly Answers _answers;
    private long _now;

    public VolumeOwner(
        SimulatedJournal journal, GatewayRows rows, SimulatedSlices slices, JumpingClock clock, HistoryKnobs knobs, WrongRule rule,
        Faults faults, Action meanwhile)
    {
        (_journal, _rows, _slices, _clock, _rule) = (journal, rows, slices, clock, rule);
        (_faults, _meanwhile) = (faults, meanwhile);
        _flow = new BatchFlow(journal, EntriesInFlightMax);
        var moments = new MomentClock(() => rows.OpenRun, knobs.RunBytes, clock);
        _applier = new RowApplier(rows, _flow, moments, journal.Epoch, slices, new VolumeStoreOptions { StateHashEvery = knobs.StateHashEvery });
        _context = new SequencerContext(rows, _flow.Overlay, moments, journal.Epoch);
        Upkeep = new HistoryUpkeep(rows, this, slices, clock, NullLogger.Instance);

        // Nobody waits for an answer here.
        _answers = new Answers(journal, new SequencerInbox(0, clock), new Completions(new SemaphoreSlim(0)), clock, TimeSpan.MaxValue);
    }

    public ulong Epoch => _journal.Epoch;

    public ulong WriteVerifier => Epoch;

    public StoreSpace Space => _slices.Space;

    public HistoryUpkeep Upkeep { get; }

    public IRowStore Rows => _rows;

    /// <summary>Mutations may run.</summary>
    public bool IsServing => _applier.Serving;

    /// <summary>Runs a mutation. Its changes wait for <see cref="Seal"/>.</summary>
    public void Execute(Mutation mutation)
    {
        if (_flow.Open.Changes == 0 || _rule != WrongRule.SecondOfBatch) _now = RecordClock.Now(_clock);
        var last = _flow.ClockNanoseconds;
        _context.Fill(_flow.Open);
        var (before, former) = (Moment.FindPresent(_context), _journal.History);
        Moment.TryFindBefore(_context, _clock.Second, out var earlier);
        _context.Begin(mutation, last, _rule == WrongRule.ClockNeverBack ? Math.Max(last, _now) : _now, isFull: false);
        _flow.ClockNanoseconds = _context.ClockNanoseconds;
        var hasBegunMoment = Moment.FindPresent(_context) != before;
        if (hasBegunMoment)
        {
            RecordMove(before, earlier, former);
            _journal.History = _journal.History.Record(_clock.Second, _clock.Elapsed, _context);
        }

        if (_flow.ClockNanoseconds - RecordClock.Now(_clock) > RecordClock.HoldMax && _rule != WrongRule.SecondOfBatch)
            throw new ViolationException("H8: a change gets a time from a clock that was ahead");

        mutation.Execute(_context);

        // While the record clock stands still after a short step back, it is the first change that begins the moment.
        if (!hasBegunMoment && Moment.FindPresent(_context) != before) RecordMove(before, earlier, former);

        // The second in which the history is switched on has a moment too, and a step back displaces it like any other.
        if (mutation is SetHistory && !former.HasHistory && HistoryRow.Find(_context) is not null)
            _journal.History = _journal.History.Switch(isOn: true).Record(_clock.Second, _clock.Elapsed, _context);
        _context.End();
        if (mutation is EntryMutation entry) _flow.AppendBehind(entry);
    }

    /// <summary>Hands the changes to the journal.</summary>
    public void Seal()
    {
        if (_flow.Open.Changes > 0 && _flow.CanSeal) _flow.Seal();
    }

    /// <summary>Applies up to so many committed entries.</summary>
    public void Apply(int countMax)
    {
        var entries = _journal.Read(_rows.Applied.Index, countMax);
        if (entries.Count == 0) return;
        _context.ReleaseCommitted();
        _applier.Apply(entries, _answers);
    }

    /// <summary>Makes everything that ran durable and visible.</summary>
    public void Settle()
    {
        while (_flow.Open.Changes > 0 || _rows.Applied.Index < _journal.Last)
        {
            Seal();
            _journal.Commit(int.MaxValue);
            Apply(int.MaxValue);
        }
    }

    public ValueTask<StoreOutcome> ExecuteAsync(Mutation mutation, CancellationToken cancellation = default)
    {
        Execute(_rule switch
        {
            WrongRule.FullRunsLeftOut when mutation is RecordCheckpoint record => new RecordCheckpoint(record.Manifest, []),
            WrongRule.ThinnedForNames when mutation is ReplaceRun replaced => Empty(replaced.Former),
            _ => mutation,
        });
        _meanwhile();
        Settle();
        return ValueTask.FromResult(_faults.IsUnanswered() ? StoreOutcome.Unavailable : StoreOutcome.Ok);
    }

    public IRowSnapshot OpenSnapshot() => _rows.OpenSnapshot();

    IRowView IVolumeStore.OpenSnapshot() => OpenSnapshot();

    public StoreOutcome OpenHistory(in Moment moment, out IRowView? rows)
    {
        var at = moment;
        return HistoryOpening.Open(_rows.OpenSnapshot, () => _rows.OpenHistory(at), at, out rows);
    }

    public ValueTask<StoreOutcome> ConfirmReadAsync(CancellationToken cancellation = default) => ValueTask.FromResult(StoreOutcome.Ok);

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source = null, byte contentClass = 0, CancellationToken cancellation = default) =>
        _slices.WriteSliceAsync(data, source, contentClass, cancellation);

    public ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default) =>
        _slices.ReadSliceAsync(slice, offset, destination, cancellation);

    // After a step back, the last moment may get a row at an earlier second too. It must not replace a row that was there.
    private void RecordMove(Moment last, Moment earlier, RecordedHistory former)
    {
        var isMoved = Moment.TryFindBefore(_context, _clock.Second, out var moved)
            && moved.Number == last.Number && moved.Second > earlier.Second && moved.Second < last.Second;
        if (isMoved) _journal.History = _journal.History.RepeatLastSecond(moved.Second, former);
    }

    // Without any old value.
    private ReplaceRun Empty(SlicedRun run)
    {
        var slice = Completed.Result(_slices.WriteSliceAsync(new CheckpointSlice().Finish(), null, 0, default)).Slice;
        return new ReplaceRun(run, new SlicedRun(run.Number, [slice]));
    }

    /// <summary>The process was killed: lets go of the rows.</summary>
    public void Abandon()
    {
        _context.End();
        _context.ReleaseCommitted();
    }
}
