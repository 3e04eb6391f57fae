using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>
/// Says when the owner begins a moment, and names the run that takes its old values. The moments are rows, so all copies follow.
/// </summary>
/// <remarks>Belongs to the sequencer. It knows of changes that are not committed yet.</remarks>
/// <param name="openRun">The run that the rows fill, as far as changes are applied.</param>
/// <param name="runBytes">A run with so many bytes is full.</param>
/// <param name="time">Measures how long this owner has served.</param>
internal sealed class MomentClock(Func<OpenRun> openRun, long runBytes, TimeProvider time)
{
    private RowKinds _kinds = RowKinds.None;
    private Moment _last;
    private bool _isLastOwn;
    private uint _servedBefore;
    private long _servedSince;

    /// <summary>Number of the present moment.</summary>
    public uint Number => _last.Number;

    public bool HasHistory { get; private set; }

    /// <summary>Number of the moment that got a name last; less than zero if none has one.</summary>
    public long LastNamed { get; private set; } = -1;

    /// <summary>Goes on with what earlier owners have left.</summary>
    public void Load(IRowReader rows)
    {
        SetKinds(HistoryRow.Find(rows)?.Kinds);
        (_last, _isLastOwn) = (Moment.FindPresent(rows), false);
        LastNamed = Snapshot.ReadAll(rows).Select(named => (long)named.Number).DefaultIfEmpty(-1).Max();
        (_servedBefore, _servedSince) = (_last.ServedSeconds, time.GetTimestamp());
    }

    /// <summary>True when the row has a history.</summary>
    public bool Keeps(ReadOnlySpan<byte> key) => _kinds.Has(key[0]);

    public bool IsDue(long second) => HasHistory && second != _last.Second;

    /// <summary>Begins the next moment. The caller makes the changes, and then puts the rows of the moment.</summary>
    public (Moment Begun, MomentWay Way) Begin(IRowReader rows, long second)
    {
        var open = openRun();
        var isFull = open.Number == _last.Run && open.Bytes >= runBytes;
        var served = _servedBefore + (uint)time.GetElapsedTime(_servedSince).TotalSeconds;
        var next = new Moment(second, _last.Number + 1, served, isFull ? _last.Run + 1 : _last.Run);
        var way = DisplacedMoments.MakeWay(rows, _last, next, _isLastOwn);
        (_last, _isLastOwn) = (next with { Second = way.Second }, true);
        return (_last, way);
    }

    /// <summary>To be called with each row of the store that is put.</summary>
    public void Follow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.SequenceEqual(Moment.PresentKey)) _last = Moment.ReadPresent(value);
        else if (key.SequenceEqual(HistoryRow.Key)) SetKinds(HistoryRow.Read(value).Kinds);
        else if (Snapshot.IsKey(key)) LastNamed = Math.Max(LastNamed, Snapshot.Read(key, value).Number);
    }

    /// <summary>To be called with each row of the store that is deleted.</summary>
    public void Follow(ReadOnlySpan<byte> key)
    {
        if (key.SequenceEqual(HistoryRow.Key)) SetKinds(null);
    }

    private void SetKinds(RowKinds? kinds)
    {
        _kinds = kinds ?? RowKinds.None;
        HasHistory = kinds is not null;
    }
}
