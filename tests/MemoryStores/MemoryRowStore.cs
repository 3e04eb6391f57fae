using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.MemoryStores;

/// <summary>
/// Rows in memory: the model for tests and simulation. Snapshots share structure with
/// the store and cost one allocation.
/// </summary>
public sealed class MemoryRowStore : IRowStore
{
    private readonly RowTree _tree = new();
    private readonly SnapshotCount _snapshots = new();
    private readonly MemoryHistory _history = new();
    private RowTreeState _published = RowTreeState.Empty;

    public AppliedPosition Applied { get; private set; }

    public long Count => _tree.Count;

    public ulong SetHash => _tree.SetHash;

    /// <summary>Snapshots that are open now; a test that ends with some has found a leak.</summary>
    public int OpenSnapshots => _snapshots.Open;

    public OpenRun OpenRun => _history.OpenRun;

    public IRowSnapshot OpenSnapshot() => new MemorySnapshot(_snapshots, Volatile.Read(ref _published));

    public IRowView? OpenHistory(in Moment moment) => Volatile.Read(ref _published).OpenHistory(_snapshots, moment);

    public void Stage(RowBatchReader batch, in AppliedPosition position)
    {
        var isRebuild = position.Index == 0;
        if (Applied.Index == 0 && !isRebuild)
        {
            using var rebuilt = OpenSnapshot();
            _history.Load(rebuilt);
        }

        while (batch.MoveNext())
        {
            if (!isRebuild) _history.Follow(_tree, batch.Change, batch.Key, batch.Value);
            if (batch.Change == RowChange.Put) _tree.Put(batch.Key, batch.Value);
            else if (batch.Change == RowChange.Delete) _tree.Delete(batch.Key);
        }

        Applied = position;
    }

    public void StageRun(uint run, RowBatchReader oldValues) => _history.StageRun(run, oldValues);

    public void AddRun(uint run, IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        _history.AddRun(run, parts);
        Publish();
    }

    public bool HasRun(uint run) => _history.HasRun(run);

    public void Publish() => Volatile.Write(ref _published, new RowTreeState(_tree.Freeze(), Applied, _history.Freeze()));

    public void Clear()
    {
        _tree.Restore(default);
        _history.Clear();
        Applied = default;
        Publish();
    }

    public void DropRuns() => _history.DropRuns();

    public void Dispose()
    {
    }
}
