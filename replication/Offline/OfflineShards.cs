using System.Buffers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Offline;

/// <summary>Reads the slices of trays from stopped nodes. Ids and checksums tell the shards apart, so names are not needed.</summary>
internal static class OfflineShards
{
    public static bool TryRead(IReadOnlyList<OfflineSlices> nodes, Tray tray, SliceRef slice, int offset, Span<byte> destination)
    {
        var columnBytes = Pieces.DataBytes(slice, tray.Protection.DataColumns);
        while (!destination.IsEmpty)
        {
            var part = destination[..Math.Min(destination.Length, columnBytes - offset % columnBytes)];
            if (!TryRead(nodes, tray, slice, offset / columnBytes, offset % columnBytes, part)
                && !TryCompute(nodes, tray, slice, offset / columnBytes, offset % columnBytes, part))
            {
                return false;
            }

            offset += part.Length;
            destination = destination[part.Length..];
        }

        return true;
    }

    private static bool TryRead(IReadOnlyList<OfflineSlices> nodes, Tray tray, SliceRef slice, int column, int offset, Span<byte> part)
    {
        foreach (var shard in tray.AllShards.Where(shard => shard.Column == column && shard.DataColumns == tray.Protection.DataColumns))
        {
            foreach (var node in nodes)
            {
                if (node.TryRead(shard.Stored(slice), offset, part)) return true;
            }
        }

        return false;
    }

    private static bool TryCompute(IReadOnlyList<OfflineSlices> nodes, Tray tray, SliceRef slice, int column, int offset, Span<byte> part)
    {
        var needed = tray.Protection.DataColumns;
        var scratch = ArrayPool<byte>.Shared.Rent((needed + 1) * part.Length);
        var (columns, ranges) = (new List<int>(), new List<ReadOnlyMemory<byte>>());
        foreach (var other in tray.Shards.Select(shard => shard.Column).Where(other => other != column))
        {
            if (columns.Count == needed) break;

            var range = scratch.AsMemory(columns.Count * part.Length, part.Length);
            if (!TryRead(nodes, tray, slice, other, offset, range.Span)) continue;

            columns.Add(other);
            ranges.Add(range);
        }

        if (columns.Count == needed)
        {
            var result = scratch.AsMemory(needed * part.Length, part.Length);
            Pieces.Compute([.. columns], [.. ranges], column, result);
            result.Span.CopyTo(part);
        }

        ArrayPool<byte>.Shared.Return(scratch);
        return columns.Count == needed;
    }
}
