using System.Runtime.CompilerServices;

namespace Gateway.Replication.Rows.Pages;

/// <summary>A branch or a leaf of a tree (MDB_page). Whatever its bytes are, nothing outside of it is read.</summary>
/// <remarks>
/// <code>
/// page   number (8) | 0 (2) | kind (2) | end of the slots (2) | first node (2) | offset of each node (2) | unused | nodes
/// branch child (6) | key bytes (2) | key, which the first node does not need
/// leaf   value bytes (4) | flags (2) | key bytes (2) | key | value, or the page of a long one (8)
/// </code>
/// </remarks>
internal readonly unsafe struct LmdbPage
{
    public const int HeadBytes = 16;
    public const int Branch = 1;
    public const int Leaf = 2;

    private const int NodeHeadBytes = 8;
    private const int LongValue = 1;
    private const int FlagsMax = 2;

    private readonly LmdbPages _pages;
    private readonly byte* _start;
    private readonly int _firstNode;

    public LmdbPage(LmdbPages pages, ulong number, int kind)
    {
        _pages = pages;
        _start = pages.Locate(number, kind);
        int slotsEnd = *(ushort*)(_start + 12);
        (_firstNode, Count) = (*(ushort*)(_start + 14), (slotsEnd - HeadBytes) >> 1);
        Require(Count > 0 && (slotsEnd & 1) == 0 && slotsEnd <= _firstNode && _firstNode < pages.PageBytes);
    }

    public int Count { get; }

    private bool IsLeaf => _start[10] == Leaf;

    private ushort* Slots => (ushort*)(_start + HeadBytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> KeyAt(int slot) => KeyOf(NodeAt(slot));

    public ulong ChildAt(int slot) => Unsafe.ReadUnaligned<ulong>(NodeAt(slot)) & 0xFFFF_FFFF_FFFF;

    public ReadOnlySpan<byte> ValueAt(int slot)
    {
        var node = NodeAt(slot);
        var value = Within(node + NodeHeadBytes + KeyOf(node).Length, StoredBytesOf(node));
        return FlagsOf(node) == LongValue ? _pages.ReadLongValue(BitConverter.ToUInt64(value), Unsafe.ReadUnaligned<uint>(node)) : value;
    }

    /// <summary>The slot of a key, or the complement of the slot behind it.</summary>
    public int Search(ReadOnlySpan<byte> key, int low)
    {
        for (var high = Count - 1; low <= high;)
        {
            var middle = (low + high) >> 1;
            var order = key.SequenceCompareTo(KeyAt(middle));
            if (order == 0) return middle;
            if (order > 0) low = middle + 1;
            else high = middle - 1;
        }

        return ~low;
    }

    /// <summary>A damaged slot may point at another intact node, and hide its own.</summary>
    public void CheckSlot(int slot) => Require(new ReadOnlySpan<ushort>(Slots, Count).Count(Slots[slot]) == 1);

    /// <summary>LMDB leaves no gap between the nodes. So if they fill their area, none has lost its slot.</summary>
    public void CheckArea()
    {
        long bytes = _firstNode;
        for (var slot = 0; slot < Count; slot++)
        {
            var node = NodeAt(slot);
            Require(FlagsOf(node) <= FlagsMax);
            bytes += (NodeHeadBytes + KeyOf(node).Length + (IsLeaf ? StoredBytesOf(node) : 0) + 1) & ~1L;
        }

        Require(bytes == _pages.PageBytes);
    }

    public void CheckOrder()
    {
        for (var slot = IsLeaf ? 1 : 2; slot < Count; slot++) Require(KeyAt(slot - 1).SequenceCompareTo(KeyAt(slot)) < 0);
    }

    private static int FlagsOf(byte* node) => *(ushort*)(node + 4);

    private static uint StoredBytesOf(byte* node) => FlagsOf(node) == LongValue ? sizeof(ulong) : Unsafe.ReadUnaligned<uint>(node);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private byte* NodeAt(int slot)
    {
        int offset = slot < Count ? Slots[slot] : 0;
        Require(offset >= _firstNode && offset <= _pages.PageBytes - NodeHeadBytes);
        return _start + offset;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> KeyOf(byte* node) => Within(node + NodeHeadBytes, *(ushort*)(node + 6));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> Within(byte* first, uint bytes)
    {
        Require(first + bytes <= _start + _pages.PageBytes);
        return new ReadOnlySpan<byte>(first, (int)bytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Require(bool holds) => _pages.Require(holds, "a page is malformed");
}
