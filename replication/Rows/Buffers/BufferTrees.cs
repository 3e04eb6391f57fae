namespace Gateway.Replication.Rows.Buffers;

/// <summary>
/// Sorted maps (treaps) in the memory of a write buffer. A change returns a new root, and copies the sealed nodes on its path. So a root
/// from before <see cref="Seal"/> is a snapshot. The empty tree is 0.
/// </summary>
/// <remarks>Unlike <see cref="RowTree"/>, it leaves nothing to the garbage collector. One thread writes; any may read snapshots.</remarks>
internal sealed class BufferTrees(BufferMemory memory)
{
    private int _sealedBefore;

    public ReadOnlySpan<byte> KeyOf(int node) => memory.KeyOf(memory[node]);

    public ReadOnlySpan<byte> ValueOf(int node) => memory.ValueOf(memory[node]);

    public void Seal() => _sealedBefore = memory.NextNode;

    /// <summary>The node with this key, or 0.</summary>
    public int Find(int root, ReadOnlySpan<byte> key) => Seek(root, key) is > 0 and var node && KeyOf(node).SequenceEqual(key) ? node : 0;

    /// <summary>The first node whose key is not less than the given one, or greater than it; 0 at the end.</summary>
    public int Seek(int root, ReadOnlySpan<byte> key, bool greater = false)
    {
        var found = 0;
        for (var at = root; at != 0;)
        {
            ref var node = ref memory[at];
            var order = key.SequenceCompareTo(memory.KeyOf(node));
            if (order == 0 && !greater) return at;
            (found, at) = order < 0 ? (at, node.Left) : (found, node.Right);
        }

        return found;
    }

    /// <summary>All nodes, in the order of their keys.</summary>
    public IEnumerable<int> List(int root)
    {
        var path = new Stack<int>();
        for (var at = root; at != 0 || path.Count > 0; at = memory[at].Right)
        {
            for (; at != 0; at = memory[at].Left) path.Push(at);
            yield return at = path.Pop();
        }
    }

    public int Put(int root, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Insert(root, key, memory.Add(key, value));

    public int Remove(int root, ReadOnlySpan<byte> key) => Find(root, key) == 0 ? root : Cut(root, key);

    private int Unseal(int node) => node < _sealedBefore ? memory.Add(memory[node]) : node;

    private int Insert(int at, ReadOnlySpan<byte> key, BufferPlace row)
    {
        // HashCode has a random seed, so no choice of names makes a tree deep.
        if (at == 0) return memory.Add(new BufferNode(0, 0, unchecked((uint)HashCode.Combine(memory.NextNode)), row));

        ref var node = ref memory[at = Unseal(at)];
        var order = key.SequenceCompareTo(memory.KeyOf(node));
        if (order == 0)
        {
            node.Row = row;
            return at;
        }

        var below = order < 0 ? node.Left = Insert(node.Left, key, row) : node.Right = Insert(node.Right, key, row);
        ref var child = ref memory[below];
        if (child.Priority <= node.Priority) return at;
        if (order < 0) (node.Left, child.Right) = (child.Right, at);
        else (node.Right, child.Left) = (child.Left, at);
        return below;
    }

    private int Cut(int at, ReadOnlySpan<byte> key)
    {
        var order = key.SequenceCompareTo(KeyOf(at));
        if (order == 0) return Join(memory[at].Left, memory[at].Right);
        ref var node = ref memory[at = Unseal(at)];
        if (order < 0) node.Left = Cut(node.Left, key);
        else node.Right = Cut(node.Right, key);
        return at;
    }

    private int Join(int left, int right)
    {
        if (left == 0 || right == 0) return left + right;
        var isLeftAbove = memory[left].Priority >= memory[right].Priority;
        var top = Unseal(isLeftAbove ? left : right);
        ref var node = ref memory[top];
        if (isLeftAbove) node.Right = Join(node.Right, right);
        else node.Left = Join(left, node.Left);
        return top;
    }
}
