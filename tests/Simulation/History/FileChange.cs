using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Simulation.History;

/// <summary>
/// What a file system does to its rows in one mutation, at random. Each slice belongs to one row. Records what it does.
/// </summary>
internal sealed class FileChange(SimulatedJournal journal, SimulatedSlices slices, JumpingClock clock, Random random, WrongRule rule)
    : Mutation
{
    /// <summary>The kinds of rows that have a history.</summary>
    public static readonly byte[] Kept = [(byte)'K', (byte)'L'];

    private const byte Counter = (byte)'P';
    private const int Names = 12;
    private const byte IsInline = 0;
    private const byte IsSlice = 1;

    private MutationContext _context = null!;
    private RecordedHistory _history = null!;
    private bool _isInHistory;

    public override void Execute(MutationContext context)
    {
        (_context, _history) = (context, journal.History);

        // A file whose bytes move to a slice does not change otherwise in the same mutation.
        if (random.Next(8) == 0) Settle(NewKey());
        else for (var changes = random.Next(1, 5); changes > 0; changes--) ChangeOne(NewKey());
        journal.History = _isInHistory ? _history.Record(clock.Second, clock.Elapsed, context) : _history;
    }

    /// <summary>The bytes that a row stands for. Null if they were in a slice that is not on enough nodes.</summary>
    /// <param name="value">Of the row.</param>
    /// <param name="slices">All slices.</param>
    /// <param name="rows">May have the slice if too few nodes have it; null if it may have been freed.</param>
    public static byte[]? ContentOf(ReadOnlySpan<byte> value, SimulatedSlices slices, IRowReader? rows)
    {
        if (value[0] == IsInline) return value[1..].ToArray();
        var slice = SliceRef.Read(value[1..]);
        return rows is not null && !slices.IsSafe(slice, rows) ? null : slices.ContentOf(slice).ToArray();
    }

    public static SliceRef? SliceOf(ReadOnlySpan<byte> value) => value[0] == IsSlice ? SliceRef.Read(value[1..]) : null;

    private void ChangeOne(byte[] key)
    {
        switch (random.Next(9))
        {
            case 0 or 1 or 2:
                Put(key, NewInline());
                break;
            case 3 or 4:
                Put(key, NewSlice(NewContent()));
                break;
            case 5:
                Delete(key);
                break;
            case 6:
                Move(key, NewKey());
                break;
            case 7:
                Restore(key);
                break;
            default:
                Put([Counter, (byte)random.Next(3)], NewInline());
                break;
        }
    }

    private void Put(byte[] key, RecordedRow row)
    {
        Discard(key);
        _context.Put(key, row.Value);
        _history = _history.Put(key, row with { Since = Moment.FindPresent(_context).Number });
        _isInHistory |= Kept.Contains(key[0]);
    }

    private void Delete(byte[] key)
    {
        Discard(key);
        Remove(key);
    }

    private void Move(byte[] from, byte[] to)
    {
        if (from.AsSpan().SequenceEqual(to) || !_history.Rows.TryGetValue(from, out var row)) return;
        Put(to, row);
        Remove(from);
    }

    // Takes a row back as it was in some second. Its slice may be one that only the history refers to.
    private void Restore(byte[] key)
    {
        if (_history.Seconds.Count == 0) return;
        var second = _history.Seconds.Values.ElementAt(random.Next(_history.Seconds.Count));
        if (!second.Rows.TryGetValue(key, out var row) || SliceOf(row.Value) is not { } slice) return;
        if (SystemRows.IsReferenced(_context, slice.Id) || !SystemRows.TryFindLiveSlice(_context, slice.Id, out _)) return;
        _context.Reference(slice);
        Put(key, row);
    }

    // The bytes of a row move to a slice, and mean the same there.
    private void Settle(byte[] key)
    {
        if (!_history.Rows.TryGetValue(key, out var row) || SliceOf(row.Value) is not null) return;
        var settled = NewSlice(row.Content);
        _context.KeepOldValue(key, settled.Value, rule == WrongRule.GivenAcrossNames ? long.MaxValue : row.Since);
        Put(key, settled);
    }

    private void Remove(byte[] key)
    {
        if (rule == WrongRule.EmptyRowsLeft && _history.HasHistory) _context.Put(key, default);
        else _context.Delete(key);
        _history = _history.Delete(key);
        _isInHistory = true;
    }

    private void Discard(byte[] key)
    {
        if (_history.Rows.TryGetValue(key, out var old) && SliceOf(old.Value) is { } slice) _context.Discard(slice);
    }

    private RecordedRow NewInline()
    {
        var content = NewContent();
        return new RecordedRow([IsInline, .. content], content);
    }

    private RecordedRow NewSlice(byte[] content)
    {
        var slice = slices.Write(content);
        var value = new byte[1 + SliceRef.Bytes];
        value[0] = IsSlice;
        slice.Write(value.AsSpan(1));
        _context.Reference(slice);
        return new RecordedRow(value, content);
    }

    private byte[] NewContent()
    {
        var content = new byte[random.Next(1, 40)];
        random.NextBytes(content);
        return content;
    }

    // No key is the beginning of another one that goes on with a zero byte.
    private byte[] NewKey()
    {
        var (kind, name) = (Kept[random.Next(Kept.Length)], (byte)random.Next(Names));
        return random.Next(2) == 0 ? [kind, name] : [kind, name, (byte)random.Next(1, 4)];
    }
}
