using System.Buffers;
using System.Buffers.Binary;

namespace Gateway.Replication.Rows.Buffers;

/// <summary>The nodes and rows of one write buffer, in pooled blocks. Nothing moves or is freed until all is.</summary>
/// <remarks>One thread adds. Any thread may read what was added before it got a root.</remarks>
internal sealed class BufferMemory
{
    private const int BlockBytes = 512 << 10;
    private const int BlockNodes = 8192;
    private const int NodeBytes = 20;

    /// <summary>The lengths of key (2) and value (4).</summary>
    private const int HeadBytes = 6;

    private BufferNode[][] _nodes = [];
    private byte[][] _rows = [];
    private int _offset;

    /// <summary>The number of the next node. 0 stands for none.</summary>
    public int NextNode { get; private set; } = 1;

    public long Bytes { get; private set; }

    public ref BufferNode this[int node] => ref _nodes[node / BlockNodes][node % BlockNodes];

    public ReadOnlySpan<byte> KeyOf(in BufferNode node)
    {
        var row = _rows[node.Row.Block].AsSpan(node.Row.Offset);
        return row.Slice(HeadBytes, BinaryPrimitives.ReadUInt16LittleEndian(row));
    }

    public ReadOnlySpan<byte> ValueOf(in BufferNode node)
    {
        var row = _rows[node.Row.Block].AsSpan(node.Row.Offset);
        return row.Slice(HeadBytes + BinaryPrimitives.ReadUInt16LittleEndian(row), BinaryPrimitives.ReadInt32LittleEndian(row[2..]));
    }

    public int Add(in BufferNode node)
    {
        if (NextNode / BlockNodes == _nodes.Length) Volatile.Write(ref _nodes, [.. _nodes, ArrayPool<BufferNode>.Shared.Rent(BlockNodes)]);
        this[NextNode] = node;
        Bytes += NodeBytes;
        return NextNode++;
    }

    public BufferPlace Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var (bytes, left) = (HeadBytes + key.Length + value.Length, _rows.Length == 0 ? 0 : _rows[^1].Length - _offset);
        if (bytes > left)
        {
            Volatile.Write(ref _rows, [.. _rows, ArrayPool<byte>.Shared.Rent(Math.Max(BlockBytes, bytes))]);
            (_offset, Bytes) = (0, Bytes + left);
        }

        var place = new BufferPlace(_rows.Length - 1, _offset);
        var row = _rows[^1].AsSpan(_offset);
        BinaryPrimitives.WriteUInt16LittleEndian(row, (ushort)key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(row[2..], value.Length);
        key.CopyTo(row[HeadBytes..]);
        value.CopyTo(row[(HeadBytes + key.Length)..]);
        (_offset, Bytes) = (_offset + bytes, Bytes + bytes);
        return place;
    }

    public void Free()
    {
        foreach (var block in _nodes) ArrayPool<BufferNode>.Shared.Return(block);
        foreach (var block in _rows) ArrayPool<byte>.Shared.Return(block);
        (_nodes, _rows) = ([], []);
    }
}

internal readonly record struct BufferPlace(int Block, int Offset);

internal record struct BufferNode(int Left, int Right, uint Priority, BufferPlace Row);
