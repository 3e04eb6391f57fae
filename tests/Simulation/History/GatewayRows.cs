using Gateway.MemoryStores;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Simulation.History;

/// <summary>
/// The rows of one gateway, which survive its process as they were last published. The process may be killed just before it publishes.
/// </summary>
/// <param name="gateway">Its number.</param>
/// <param name="directory">Of LMDB files; null for rows in memory, which then survive too.</param>
/// <param name="rule">May make the rows wrong.</param>
/// <param name="faults">May kill the process.</param>
internal sealed class GatewayRows(int gateway, string? directory, WrongRule rule, Faults faults) : IRowStore
{
    private const long MapBytes = 64 << 20;

    private readonly UnpublishedRows? _unpublished = rule == WrongRule.RowsBeforeOldValues ? new UnpublishedRows() : null;
    private IRowStore _rows = Open(directory);

    public bool IsOnDisk => directory is not null;

    public AppliedPosition Applied => _rows.Applied;

    public long Count => _rows.Count;

    public ulong SetHash => rule == WrongRule.OldValuesHashed ? unchecked(_rows.SetHash + (ulong)OpenRun.Bytes) : _rows.SetHash;

    public OpenRun OpenRun => _rows.OpenRun;

    public IRowSnapshot OpenSnapshot() => _rows.OpenSnapshot();

    public IRowView? OpenHistory(in Moment moment) => _rows.OpenHistory(moment);

    public void Stage(RowBatchReader batch, in AppliedPosition position)
    {
        _unpublished?.Add(batch, position);
        if (rule == WrongRule.OldValueOverwritten && position.Index != 0) OverwrittenOldValues.Stage(_rows, batch, position);
        else _rows.Stage(batch, position);
    }

    public void StageRun(uint run, RowBatchReader oldValues) => _rows.StageRun(run, oldValues);

    public void AddRun(uint run, IEnumerable<ReadOnlyMemory<byte>> parts) => _rows.AddRun(run, parts);

    public bool HasRun(uint run) => _rows.HasRun(run);

    public void Publish()
    {
        faults.MeetKill(gateway);
        _rows.Publish();
        _unpublished?.Clear();
    }

    public void Clear()
    {
        _rows.Clear();
        _unpublished?.Clear();
    }

    public void DropRuns() => _rows.DropRuns();

    /// <summary>The process was killed, and begins again with what its rows were when they were last published.</summary>
    public void Reopen()
    {
        if (directory is null)
        {
            _rows = PublishedCopy.Of(_rows);
        }
        else
        {
            _rows.Dispose();
            _rows = Open(directory);
        }

        _unpublished?.ApplyWithoutOldValues(_rows);
    }

    /// <summary>The machine gets a new disk.</summary>
    public void Lose()
    {
        _rows.Dispose();
        if (directory is not null) Directory.Delete(directory, recursive: true);
        _rows = Open(directory);
        _unpublished?.Clear();
    }

    public void Dispose() => _rows.Dispose();

    private static IRowStore Open(string? directory) =>
        directory is null ? new MemoryRowStore() : LmdbRowStore.Open(directory, new LmdbOptions { MapBytes = MapBytes, BufferRows = 200 });
}
