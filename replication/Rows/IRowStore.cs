using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>
/// Ordered rows (byte keys, byte values, compared as unsigned bytes): a materialised view of one volume's
/// journal, never authoritative. What it holds can always be rebuilt from a checkpoint and the journal.
/// </summary>
/// <remarks>
/// Threading: one writer thread calls <see cref="Stage"/>, <see cref="Publish"/> and <see cref="Clear"/>; any number of
/// threads open snapshots. A snapshot never sees part of a batch. Keys are 1 to <see cref="RowLimits.KeyBytesMax"/>
/// bytes.
/// </remarks>
public interface IRowStore : IDisposable
{
    /// <summary>The journal position whose effects are all in the rows (staged ones too), and none after it.</summary>
    AppliedPosition Applied { get; }

    /// <summary>Number of rows, staged changes included.</summary>
    long Count { get; }

    /// <summary>Wrapping sum of <see cref="RowHash"/> over all rows, staged changes included.</summary>
    ulong SetHash { get; }

    /// <summary>
    /// Checkpoints up to this entry may have been written from damaged rows, and are to be replaced. 0 if there is no such doubt.
    /// </summary>
    ulong UncheckedThrough => 0;

    /// <summary>Raises <see cref="UncheckedThrough"/>. It is stored with the next batch.</summary>
    void DoubtCheckpoints(ulong through)
    {
    }

    /// <summary>Opens a consistent view of the rows as last published. Cheap: about a microsecond.</summary>
    /// <exception cref="InvalidOperationException"><see cref="RowLimits.SnapshotsMax"/> snapshots are open.</exception>
    IRowSnapshot OpenSnapshot();

    /// <summary>
    /// Opens the rows as they were at the end of a moment that the history still reaches. Null if this copy lacks some of the runs since
    /// then: they are loaded from the nodes, and a later attempt may succeed.
    /// </summary>
    IRowView? OpenHistory(in Moment moment);

    /// <summary>The run that takes old values now, staged ones included. Only the writer may ask.</summary>
    OpenRun OpenRun { get; }

    /// <summary>
    /// Applies the batch and the position. New snapshots see it, together with everything staged before, after
    /// <see cref="Publish"/>; a crash before that loses it whole.
    /// </summary>
    void Stage(RowBatchReader batch, in AppliedPosition position);

    /// <summary>
    /// Does the work of the next <see cref="Stage"/> ahead, for a batch that is not committed yet. An engine may do nothing. Everything
    /// before must be published. The writer's next call must stage this very batch, or be <see cref="Unprepare"/>.
    /// </summary>
    void Prepare(RowBatchReader batch)
    {
    }

    /// <summary>Drops a prepared batch without a trace, if there is one. Only on the thread that prepared it.</summary>
    void Unprepare()
    {
    }

    /// <summary>
    /// Adds old values to the run that was being written when a checkpoint was. To be called after <see cref="Clear"/>, before the rows get
    /// their position.
    /// </summary>
    void StageRun(uint run, RowBatchReader oldValues);

    /// <summary>Adds a full run whose old values were not kept here. Any thread.</summary>
    /// <param name="run">Number of the run.</param>
    /// <param name="parts">All old values in the order of their keys, as row batches.</param>
    void AddRun(uint run, IEnumerable<ReadOnlyMemory<byte>> parts);

    /// <summary>True if this copy has the old values of a run.</summary>
    bool HasRun(uint run);

    /// <summary>Makes everything staged visible in one atomic step.</summary>
    void Publish();

    /// <summary>Brings what is published onto the disk; until then a crash may lose it. False if that fails. Any thread.</summary>
    Task<bool> FlushAsync() => Task.FromResult(true);

    /// <summary>
    /// Drops all rows and the position: the state before the first journal entry. Publishes it. Full runs stay, because what they have
    /// never changes, however the rows are built again.
    /// </summary>
    void Clear();

    /// <summary>Drops the full runs. To be called before <see cref="Clear"/> when the rows were wrong.</summary>
    void DropRuns();
}

/// <summary>A consistent view of the rows at some time. Not thread-safe; dispose it soon, it pins old pages.</summary>
public interface IRowView : IRowReader, IDisposable;

/// <summary>The rows as they were last published.</summary>
public interface IRowSnapshot : IRowView
{
    AppliedPosition Position { get; }

    /// <summary>Number of rows in the view.</summary>
    long Count { get; }

    /// <summary>Wrapping sum of <see cref="RowHash"/> over all rows of the view.</summary>
    ulong SetHash { get; }

    /// <summary>Walks the old values of a run (<see cref="OldValueKey"/>). Null if this copy does not have the run by itself.</summary>
    IRowCursor? OpenRun(uint run);

    /// <summary>Reports that the rows are not what they must be. An engine that keeps them in a file has them built again.</summary>
    void NoteDamage(string problem)
    {
    }
}

/// <summary>Reads rows.</summary>
public interface IRowReader
{
    /// <summary>
    /// Finds one row. The value is a view that stays valid until the reader is disposed, or, inside a
    /// mutation, until the next change through the same context.
    /// </summary>
    bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value);

    /// <summary>Opens a cursor before the first row; position it with <see cref="IRowCursor.Seek"/>.</summary>
    IRowCursor OpenCursor();
}

/// <summary>Walks rows in ascending key order. Key and Value are views, valid until the next move.</summary>
/// <remarks>
/// Inside a mutation the cursor follows the mutation's own changes: after any of them the next move continues behind
/// the key it stood on.
/// </remarks>
public interface IRowCursor : IDisposable
{
    ReadOnlySpan<byte> Key { get; }

    ReadOnlySpan<byte> Value { get; }

    /// <summary>Moves to the first row whose key is not less than <paramref name="key"/>; false at the end.</summary>
    bool Seek(ReadOnlySpan<byte> key);

    /// <summary>Moves to the next row, or to the first one when it was never positioned; false at the end.</summary>
    bool MoveNext();
}

/// <summary>The run that takes the old values of rows; 0 before the first.</summary>
public readonly record struct OpenRun(uint Number, long Bytes);

/// <summary>How far the journal has been applied. Chain is the journal's chain at that index.</summary>
public readonly record struct AppliedPosition(ulong Index, ulong Epoch, ulong Chain);

public static class RowLimits
{
    /// <summary>LMDB's default limit is 511; a longest file name plus its prefix fits.</summary>
    public const int KeyBytesMax = 500;

    /// <summary>The key of an old value has a few bytes more than that of its row.</summary>
    internal const int OldKeyBytesMax = KeyBytesMax + 5;

    /// <summary>Inline data of one row stays within a journal record with room to spare.</summary>
    public const int ValueBytesMax = 1 << 20;

    /// <summary>Snapshots open at the same time on one store.</summary>
    public const int SnapshotsMax = 4096;
}

public static class RowStoreExtensions
{
    /// <summary>Applies the batch and the position in one atomic step.</summary>
    public static void Apply(this IRowStore store, RowBatchReader batch, in AppliedPosition position)
    {
        store.Stage(batch, position);
        store.Publish();
    }

    /// <summary>True if all rows of the snapshot must add up to this sum. Otherwise they are reported as damaged.</summary>
    public static bool Confirms(this IRowSnapshot rows, RowSum sum)
    {
        var expected = new RowSum(rows.Count, rows.SetHash);
        if (sum != expected) rows.NoteDamage($"at entry {rows.Position.Index} {sum} are found, but {expected} are counted");
        return sum == expected;
    }

    /// <summary>All rows as row batches, each valid until the next. There is at least one, which may be empty.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> ReadBatches(this IRowCursor rows)
    {
        const int batchBytes = 256 << 10;
        var (batch, more) = (new RowBatchWriter(), rows.Seek(default));
        do
        {
            for (batch.Clear(); more && batch.Bytes < batchBytes; more = rows.MoveNext()) batch.PutRead(rows.Key, rows.Value);
            yield return batch.WrittenMemory;
        }
        while (more);
    }
}
