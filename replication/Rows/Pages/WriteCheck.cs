namespace Gateway.Replication.Rows.Pages;

/// <summary>
/// Checks the pages of a table that LMDB is about to change. It would turn one that hides rows into well-formed pages without them.
/// </summary>
internal sealed class WriteCheck(LmdbTree tree)
{
    private readonly HashSet<uint> _done = [];
    private LmdbPage _leaf;

    /// <summary>The keys must ascend.</summary>
    public void BeforePut(ReadOnlySpan<byte> key)
    {
        if (tree.Depth == 0 || (_leaf.Count > 0 && key.SequenceCompareTo(_leaf.KeyAt(_leaf.Count - 1)) <= 0)) return;
        var path = new LmdbPath(tree);
        path.Descend(key);
        path.CheckPages(_done);
        _leaf = path.Leaf;
    }

    /// <summary>A page that becomes thin takes rows from a neighbour, so those are checked too.</summary>
    /// <param name="end">Empty for the end of the table.</param>
    public void BeforeDelete(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        if (tree.Depth == 0) return;
        var path = new LmdbPath(tree);
        path.Descend(first);
        path.TryChangeLeaf(-1);
        do path.CheckPages(_done);
        while ((end.IsEmpty || path.Leaf.KeyAt(0).SequenceCompareTo(end) < 0) && path.TryChangeLeaf(1));
    }
}
