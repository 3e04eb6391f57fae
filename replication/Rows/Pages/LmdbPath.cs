using System.Runtime.CompilerServices;

namespace Gateway.Replication.Rows.Pages;

/// <summary>The pages from the root of a tree to a place in a leaf.</summary>
/// <remarks>
/// A row that is found proves itself by its checksum. That no row lies between two others needs more: both are intact, each has its own
/// slot, their leaves lie between the keys of the branches above, and no page that ends between them has lost its last slots.
/// </remarks>
internal struct LmdbPath(LmdbTree tree)
{
    public const int DepthMax = 20;

    private Levels _levels;
    private bool _isPlaceChecked;

    public LmdbPage Leaf { get; private set; }

    public int Slot { get; private set; }

    public readonly bool IsAtEnd => Slot == Leaf.Count;

    /// <summary>Goes to the first key that is not less than the given one. True if they are equal. The caller checks that row.</summary>
    public bool Seek(scoped ReadOnlySpan<byte> key)
    {
        if (tree.Depth == 0) return false;
        if (Descend(key)) return true;
        CheckPlace();
        if (Slot > 0) tree.TryReadRow(Leaf, Slot - 1, out _, out _);
        else if (TryChangeLeaf(-1)) Slot = Leaf.Count;
        if (IsAtEnd) TryChangeLeaf(1);
        return false;
    }

    public void MoveNext()
    {
        if (IsAtEnd) return;
        CheckPlace();
        if (++Slot == Leaf.Count) TryChangeLeaf(1);
    }

    /// <summary>Goes to where LMDB would put a key, in a tree that is not empty. True if it is there.</summary>
    public bool Descend(scoped ReadOnlySpan<byte> key)
    {
        var number = tree.Record.Root;
        for (var level = 0; level < tree.Depth - 1; level++)
        {
            var branch = new LmdbPage(tree.Pages, number, LmdbPage.Branch);
            var at = branch.Search(key, low: 1);
            _levels[level] = ((uint)number, at < 0 ? ~at - 1 : at);
            number = branch.ChildAt(_levels[level].Slot);
        }

        Enter(number);
        var found = Leaf.Search(key, low: 0);
        Slot = found < 0 ? ~found : found;
        return found >= 0;
    }

    /// <summary>Goes to the first slot of the next leaf (1), or of the one before (-1).</summary>
    public bool TryChangeLeaf(int step)
    {
        var level = tree.Depth - 1;
        do
        {
            if (step > 0) PageAt(level).CheckArea();
            if (--level < 0) return false;
        }
        while (_levels[level].Slot == (step > 0 ? PageAt(level).Count - 1 : 0));

        var number = PageAt(level).ChildAt(_levels[level].Slot += step);
        while (++level < tree.Depth - 1)
        {
            var branch = new LmdbPage(tree.Pages, number, LmdbPage.Branch);
            _levels[level] = ((uint)number, step > 0 ? 0 : branch.Count - 1);
            number = branch.ChildAt(_levels[level].Slot);
        }

        Enter(number);
        CheckPlace();
        return true;
    }

    /// <summary>Checks the whole of each page that is not in the set, and adds it.</summary>
    public void CheckPages(HashSet<uint> done)
    {
        CheckPlace();
        for (var level = 0; level < tree.Depth; level++)
        {
            if (!done.Add(_levels[level].Page)) continue;
            PageAt(level).CheckArea();
            if (tree.Pages.Damage.HasChecksums) PageAt(level).CheckOrder();
        }
    }

    private readonly LmdbPage PageAt(int level) =>
        level == tree.Depth - 1 ? Leaf : new LmdbPage(tree.Pages, _levels[level].Page, LmdbPage.Branch);

    private void Enter(ulong leaf)
    {
        (Leaf, Slot, _isPlaceChecked) = (new LmdbPage(tree.Pages, leaf, LmdbPage.Leaf), 0, false);
        tree.Pages.Require(tree.Pages.IsLeafOf(tree, leaf), "a page belongs to another table");
        _levels[tree.Depth - 1].Page = (uint)leaf;
    }

    // The rows of an earlier version may be the last copy, so they can be read even with a damaged key.
    private void CheckPlace()
    {
        if (_isPlaceChecked || !tree.Pages.Damage.HasChecksums) return;
        var first = Leaf.KeyAt(0);
        var last = Leaf.KeyAt(Leaf.Count - 1);
        for (var level = 0; level < tree.Depth - 1; level++)
        {
            var (branch, slot) = (PageAt(level), _levels[level].Slot);
            branch.CheckSlot(slot);
            var isBetween = (slot == 0 || branch.KeyAt(slot).SequenceCompareTo(first) <= 0)
                && (slot == branch.Count - 1 || last.SequenceCompareTo(branch.KeyAt(slot + 1)) < 0);
            tree.Pages.Require(isBetween, "a page is out of order");
        }

        _isPlaceChecked = true;
    }

    [InlineArray(DepthMax)]
    private struct Levels
    {
        private (uint Page, int Slot) _root;
    }
}
