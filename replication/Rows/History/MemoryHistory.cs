using System.Collections.Immutable;

namespace Gateway.Replication.Rows.History;

/// <summary>The runs of a volume in memory. One thread changes them; frozen versions may be read by any thread.</summary>
internal sealed class MemoryHistory
{
    private readonly HistoryRule _rule = new();
    private ImmutableArray<MemoryRun> _sealed = [];
    private RowTree _open = new();

    /// <summary>False when the rows come from a checkpoint that was written in the middle of the open run, and the run does not.</summary>
    private bool _isOpenWhole = true;

    public OpenRun OpenRun { get; private set; }

    /// <summary>To be called before a change is made in the rows.</summary>
    public void Follow(RowTree rows, RowChange change, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_rule.Keeps(key)) Keep(key, change == RowChange.OldValue ? value : RowTree.Find(rows.Root, key)?.Value);
        if (change == RowChange.Put) _rule.Follow(key, value);
        else if (change == RowChange.Delete) _rule.Follow(key);
        if (_rule.Run != OpenRun.Number) BeginRun();
    }

    /// <summary>Goes on behind rows that were built from a checkpoint.</summary>
    public void Load(IRowReader rows)
    {
        _rule.Load(rows);
        if (_rule.Run == OpenRun.Number) return;
        BeginRun();
        _isOpenWhole = false;
    }

    /// <inheritdoc cref="IRowStore.StageRun"/>
    public void StageRun(uint run, RowBatchReader oldValues)
    {
        if (OpenRun.Number != run) OpenRun = new OpenRun(run, 0);
        while (oldValues.MoveNext()) Put(oldValues.Key, oldValues.Value);
    }

    /// <inheritdoc cref="IRowStore.AddRun"/>
    public void AddRun(uint run, IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        var tree = new RowTree();
        foreach (var part in parts)
        {
            var oldValues = new RowBatchReader(part.Span);
            while (oldValues.MoveNext()) tree.Put(oldValues.Key, oldValues.Value);
        }

        _sealed = [.. _sealed.Add(new MemoryRun(run, tree.Root)).OrderBy(one => one.Run)];
    }

    public bool HasRun(uint run) => Freeze().Whole.Any(one => one.Run == run);

    public MemoryRuns Freeze() => new(
        _isOpenWhole && (_sealed.IsEmpty || _sealed[^1].Run < OpenRun.Number)
            ? _sealed.Add(new MemoryRun(OpenRun.Number, _open.Freeze().Root))
            : _sealed,
        OpenRun.Number);

    public void DropRuns() => _sealed = [];

    public void Clear()
    {
        _rule.Reset();
        _open = new RowTree();
        (OpenRun, _isOpenWhole) = (default, true);
    }

    private void Keep(ReadOnlySpan<byte> row, ReadOnlySpan<byte> old)
    {
        Span<byte> key = stackalloc byte[OldValueKey.BytesMax];
        key = key[..OldValueKey.Write(row, _rule.Moment, key)];
        if (RowTree.Find(_open.Root, key) is null) Put(key, old);
    }

    private void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> old)
    {
        _open.Put(key, old);
        OpenRun = OpenRun with { Bytes = OpenRun.Bytes + key.Length + old.Length };
    }

    private void BeginRun()
    {
        _sealed = Freeze().Whole;
        _open = new RowTree();
        (OpenRun, _isOpenWhole) = (new OpenRun(_rule.Run, 0), true);
    }
}

/// <summary>A frozen version of all runs.</summary>
/// <param name="Whole">The runs that are here from their beginning, in ascending order.</param>
/// <param name="Open">Number of the run that was being written.</param>
internal sealed record MemoryRuns(ImmutableArray<MemoryRun> Whole, uint Open)
{
    public static MemoryRuns None { get; } = new([], 0);
}

/// <summary>The old values of one run.</summary>
internal sealed record MemoryRun(uint Run, RowTree.Node? Root) : IRunReader
{
    public uint First => Run;

    public uint Last => Run;

    public IRowCursor OpenCursor() => new RowTreeCursor(() => Root);

    public void Dispose()
    {
    }
}
