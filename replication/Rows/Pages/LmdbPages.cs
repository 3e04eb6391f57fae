using System.Collections;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Gateway.Replication.Rows.Pages;

/// <summary>
/// The pages of a file after one transaction. LMDB writes them, but they are read here: its own search trusts every byte, so a flipped bit
/// could hide rows or end the process (ADR 64).
/// </summary>
/// <remarks>Any thread, once the tables are opened. Damage is an <see cref="LmdbException"/>.</remarks>
internal sealed unsafe class LmdbPages
{
    private const int Overflow = 4;

    private readonly byte* _start;

    /// <summary>They have outdated rows that match their checksums, so no reference may lead there.</summary>
    private readonly BitArray _free;

    /// <summary>The leaves of all tables but the main one, which are few, with the roots of their tables.</summary>
    private readonly Dictionary<ulong, ulong> _roots = [];

    /// <param name="fileBytes">Free pages at the end may never have been written.</param>
    public LmdbPages(FileMap map, LmdbHead head, long fileBytes, int keyBytesMax, LmdbDamage damage)
    {
        _start = (byte*)map.Address;
        (Head, PageBytes, Damage) = (head, (int)head.PageBytes, damage);
        _free = new BitArray((int)(Math.Min(head.UsedBytes, fileBytes) / PageBytes));
        Main = new LmdbTree(this, head.Main, keyBytesMax);
        foreach (var leaf in Claim(new LmdbTree(this, head.Free, sizeof(ulong)))) AddFree(new LmdbPage(this, leaf, LmdbPage.Leaf));
    }

    public LmdbHead Head { get; }

    public int PageBytes { get; }

    public LmdbDamage Damage { get; }

    public LmdbTree Main { get; }

    /// <summary>An empty table if there is none of that name.</summary>
    public LmdbTree OpenTable(ReadOnlySpan<byte> name, int keyBytesMax)
    {
        if (!Main.TryGetUnchecked(name, out var value)) return new LmdbTree(this, TableRecord.Empty, keyBytesMax);
        Require(value.Length == TableRecord.Bytes && TableRecord.Read(value).Flags == 0, "the record of a table is malformed");
        var table = new LmdbTree(this, TableRecord.Read(value), keyBytesMax);

        // If the root is a page of the main table, this search meets a leaf that was just claimed.
        if (Claim(table) is [var first, ..]) Main.TryGetUnchecked(new LmdbPage(this, first, LmdbPage.Leaf).KeyAt(0), out _);
        return table;
    }

    public bool IsLeafOf(LmdbTree tree, ulong leaf) => _roots.TryGetValue(leaf, out var root) ? root == tree.Record.Root : tree == Main;

    public byte* Locate(ulong number, int kind)
    {
        Require(number < (ulong)_free.Length && !_free[(int)number], "a reference leads to a page that is not in use");
        var page = _start + (long)number * PageBytes;
        FileMap.Load(page, PageBytes);
        Require(*(ulong*)page == number && *(ushort*)(page + 10) == kind, "a page is not the expected one");
        return page;
    }

    public ReadOnlySpan<byte> ReadLongValue(ulong number, uint bytes)
    {
        var page = Locate(number, Overflow);
        long count = *(uint*)(page + 12);
        var fits = (long)number + count <= _free.Length && bytes <= Math.Min(count * PageBytes - LmdbPage.HeadBytes, int.MaxValue);
        Require(fits, "a value is longer than its pages");
        FileMap.Load(page + PageBytes, LmdbPage.HeadBytes + (long)bytes - PageBytes);
        return new ReadOnlySpan<byte>(page + LmdbPage.HeadBytes, (int)bytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Require(bool holds, string problem)
    {
        if (!holds) Fail(problem);
    }

    private void Fail(string problem) => throw Damage.Note(problem);

    // Returns the leaves, and reads only the branches.
    private List<ulong> Claim(LmdbTree tree)
    {
        List<ulong> level = tree.Depth == 0 ? [] : [tree.Record.Root];
        for (var depth = 1; depth < tree.Depth; depth++)
        {
            var branches = level.Select(number => new LmdbPage(this, number, LmdbPage.Branch));
            level = [.. branches.SelectMany(page => Enumerable.Range(0, page.Count).Select(page.ChildAt))];
            Require(level.Count < _free.Length, "a table has more pages than its file");
        }

        foreach (var leaf in level) Require(_roots.TryAdd(leaf, tree.Record.Root), "a page is used twice");
        return level;
    }

    // The key is a transaction. The value is a count, and so many pages.
    private void AddFree(LmdbPage leaf)
    {
        const string problem = "the list of free pages is malformed";
        leaf.CheckArea();
        for (var slot = 0; slot < leaf.Count; slot++)
        {
            var words = MemoryMarshal.Cast<byte, ulong>(leaf.ValueAt(slot));
            Require(leaf.KeyAt(slot).Length == sizeof(ulong) && words.Length > 0 && words[0] < (ulong)words.Length, problem);
            foreach (var number in words.Slice(1, (int)words[0]))
            {
                Require(number >= LmdbHead.Pages && number <= Head.LastPage, problem);
                if (number >= (ulong)_free.Length) continue;
                Require(!_free[(int)number], problem);
                _free[(int)number] = true;
            }
        }
    }
}
