using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.Layers;

/// <summary>The base of a checkpoint, or a delta over it: changes in the order of their keys. Only a delta has deletions.</summary>
/// <param name="Level">How often deltas were merged into this one.</param>
public sealed record CheckpointLayer(IReadOnlyList<SliceRef> Slices, long Changes, byte Level = 0)
{
    public long Bytes => Slices.Sum(slice => (long)slice.Length);

    /// <summary>Each slice is read when the enumeration reaches it.</summary>
    internal IEnumerable<Task<ReadOnlyMemory<byte>?>> ReadBatches(BatchReader read, CancellationToken cancellation) =>
        Slices.Select(slice => read(slice, cancellation));

    /// <inheritdoc cref="Checkpoint.FindSlicesAsync"/>
    internal async Task<IReadOnlyList<SliceRef>> FindSlicesAsync(
        IReadOnlyList<KeyRange> ranges, BatchReader read, CancellationToken cancellation)
    {
        if (Slices.Count == 0) return [];
        var (found, firstKeys) = (new SortedSet<int>(), new Dictionary<int, byte[]?>());
        foreach (var range in ranges)
        {
            var (first, last) = (await LastBeforeAsync(range.First, isIncluded: true), await LastBeforeAsync(range.End, isIncluded: false));
            if (first is null || last is null) return Slices;
            for (var at = first.Value; at <= last; at++) found.Add(at);
        }

        return [.. found.Select(at => Slices[at])];

        Task<int?> LastBeforeAsync(ReadOnlyMemory<byte> key, bool isIncluded) => SearchAsync(key, isIncluded, async at =>
            firstKeys.TryGetValue(at, out var known) ? known : firstKeys[at] = FirstKeyOf(await read(Slices[at], cancellation)));
    }

    private static byte[]? FirstKeyOf(ReadOnlyMemory<byte>? batch)
    {
        var rows = new RowBatchReader(batch.GetValueOrDefault().Span);
        return rows.MoveNext() ? rows.Key.ToArray() : null;
    }

    // The last slice whose first key is before the given one, or equal to it if that is included. Without such a slice, the first.
    private async Task<int?> SearchAsync(ReadOnlyMemory<byte> key, bool isIncluded, Func<int, Task<byte[]?>> findFirstKey)
    {
        var (low, high) = (0, Slices.Count - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (await findFirstKey(middle) is not { } begins) return null;
            var order = begins.AsSpan().SequenceCompareTo(key.Span);
            if (order < 0 || isIncluded && order == 0) low = middle;
            else high = middle - 1;
        }

        return low;
    }
}
