using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store;

/// <summary>
/// One journal entry in flight: its payload, the overlay rows that point into the payload, the mutations that
/// wait for it. Gathers, is sealed, then waits for its commit. Sequencer only.
/// </summary>
internal sealed class TransactionBatch
{
    private byte[] _bytes = [];
    private int _start;
    private bool _hasHistory;

    public ulong Index { get; private set; }

    public int Length { get; private set; }

    /// <summary>Changes, the clock row not counted.</summary>
    public int Changes { get; private set; }

    /// <summary>Rows whose newest value this batch wrote at the time; see <see cref="OverlayRow.Batch"/>.</summary>
    public List<OverlayRow> Rows { get; } = [];

    public List<PendingMutation> Waiting { get; } = [];

    public List<SliceId> Discards { get; } = [];

    public ReleasedBytes Released { get; set; }

    public bool IsFull => Length >= StoreLimits.BatchBytes;

    public ReadOnlySpan<byte> Slice(int offset, int length) => _bytes.AsSpan(_start + offset, length);

    public void Open(byte[] buffer)
    {
        (_bytes, _start) = (buffer, 0);
        Length = TransactionRecord.HeadBytes;
        Changes = 0;
        Index = 0;
        _hasHistory = false;
    }

    /// <summary>Adds a change; the places of key and value in the payload.</summary>
    public RowPlace Add(RowChange change, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var space = RowBatchWriter.EncodedBytesMax(key.Length, value.Length);
        if (Length + space > _bytes.Length) Grow(space);
        var keyAt = Length + RowBatchWriter.Encode(_bytes.AsSpan(Length), change, key, value);
        Length = keyAt + key.Length + value.Length;
        Changes++;
        _hasHistory |= change == RowChange.OldValue;
        return new RowPlace(keyAt, key.Length, change == RowChange.Put ? value.Length : RowPlace.Deleted);
    }

    /// <summary>Ends the gathering: the payload in memory of its own, and the buffer for the next batch.</summary>
    public ReadOnlyMemory<byte> Seal(PayloadArena arena, long clockNanoseconds, long journalBytes, out byte[] buffer)
    {
        buffer = _bytes;
        var payload = arena.Take(Length);
        TransactionRecord.WriteHead(payload, clockNanoseconds, journalBytes, _hasHistory);
        const int head = TransactionRecord.HeadBytes;
        buffer.AsSpan(head, Length - head).CopyTo(payload.AsSpan(head));
        (_bytes, _start) = (payload.Array!, payload.Offset);
        return payload;
    }

    public void Sent(ulong index) => Index = index;

    public void Clear()
    {
        Rows.Clear();
        Waiting.Clear();
        Discards.Clear();
        Released = default;
        _bytes = [];
        Length = 0;
    }

    private void Grow(int space)
    {
        var needed = checked(Length + space);
        if (needed > JournalLimits.PayloadBytesMax)
            throw new InvalidOperationException($"A mutation changes more than {StoreLimits.MutationBytesMax} bytes.");

        // The old array stays as it is: views of it were handed out.
        var bytes = GC.AllocateUninitializedArray<byte>(
            Math.Min(JournalLimits.PayloadBytesMax, Math.Max(needed, Math.Max(_bytes.Length * 2, 64 << 10))));
        _bytes.AsSpan(0, Math.Min(Length, _bytes.Length)).CopyTo(bytes);
        _bytes = bytes;
    }
}

/// <summary>Where a row's key and value lie in a payload.</summary>
internal readonly record struct RowPlace(int KeyOffset, int KeyLength, int ValueLength)
{
    public const int Deleted = -1;
}
