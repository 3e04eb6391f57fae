using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.MemoryStores;

/// <summary>Counts the rows that scans of the present pass.</summary>
public sealed class CountingRows(IRowStore rows) : IRowStore
{
    private long _moves;

    public long Moves => Interlocked.Read(ref _moves);

    public AppliedPosition Applied => rows.Applied;

    public long Count => rows.Count;

    public ulong SetHash => rows.SetHash;

    public OpenRun OpenRun => rows.OpenRun;

    public IRowSnapshot OpenSnapshot() => new Snapshot(this, rows.OpenSnapshot());

    public IRowView? OpenHistory(in Moment moment) => rows.OpenHistory(moment);

    public void Stage(RowBatchReader batch, in AppliedPosition position) => rows.Stage(batch, position);

    public void StageRun(uint run, RowBatchReader oldValues) => rows.StageRun(run, oldValues);

    public void AddRun(uint run, IEnumerable<ReadOnlyMemory<byte>> parts) => rows.AddRun(run, parts);

    public bool HasRun(uint run) => rows.HasRun(run);

    public void Publish() => rows.Publish();

    public Task<bool> FlushAsync() => rows.FlushAsync();

    public void Clear() => rows.Clear();

    public void DropRuns() => rows.DropRuns();

    public void Dispose() => rows.Dispose();

    private sealed class Snapshot(CountingRows counter, IRowSnapshot rows) : IRowSnapshot
    {
        public AppliedPosition Position => rows.Position;

        public long Count => rows.Count;

        public ulong SetHash => rows.SetHash;

        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => rows.TryGet(key, out value);

        public IRowCursor OpenCursor() => new Cursor(counter, rows.OpenCursor());

        public IRowCursor? OpenRun(uint run) => rows.OpenRun(run);

        public void Dispose() => rows.Dispose();
    }

    private sealed class Cursor(CountingRows counter, IRowCursor rows) : IRowCursor
    {
        public ReadOnlySpan<byte> Key => rows.Key;

        public ReadOnlySpan<byte> Value => rows.Value;

        public bool Seek(ReadOnlySpan<byte> key) => rows.Seek(key);

        public bool MoveNext()
        {
            Interlocked.Increment(ref counter._moves);
            return rows.MoveNext();
        }

        public void Dispose() => rows.Dispose();
    }
}
