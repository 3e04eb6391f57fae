using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Offline;

/// <summary>The content of a volume on one stopped node, and on any others that are added.</summary>
internal sealed class OfflineContent(OfflineSlices first) : IDisposable
{
    private readonly List<ReadOnlyDisk> _addedDisks = [];
    private readonly List<OfflineSlices> _nodes = [first];

    public void Add(string directory, List<string> warnings, CancellationToken cancellation)
    {
        _addedDisks.Add(new ReadOnlyDisk(directory));
        _nodes.Add(new OfflineSlices(_addedDisks[^1], warnings, cancellation));
    }

    public bool TryRead(IRowReader rows, SliceRef slice, int offset, Span<byte> destination)
    {
        foreach (var node in _nodes)
        {
            if (node.TryRead(slice, offset, destination)) return true;
        }

        return TrayRows.Find(rows, TrayId.Of(slice.Id)) is { } tray && OfflineShards.TryRead(_nodes, tray, slice, offset, destination)
            || SpilledRows.TryCopy(rows, slice, offset, destination);
    }

    public void Dispose() => _addedDisks.ForEach(disk => disk.Dispose());
}
