using System.Collections.Concurrent;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>The content of each closed tray. It is counted again only after a discard.</summary>
/// <remarks>One loop reads it. <see cref="NoteDiscarded"/> may be called from any thread.</remarks>
internal sealed class TraySizes(ITraySite site)
{
    private readonly Dictionary<TrayId, (long Bytes, bool IsSmall)> _sizes = [];
    private readonly ConcurrentDictionary<TrayId, bool> _changed = new();

    public void NoteDiscarded(SliceId slice) => _changed.TryAdd(TrayId.Of(slice), true);

    /// <summary>To be called before each round.</summary>
    public void Refresh()
    {
        foreach (var tray in _changed.Keys)
        {
            _changed.TryRemove(tray, out _);
            _sizes.Remove(tray);
        }
    }

    public (long Bytes, bool IsSmall) Of(TrayId tray, bool isClosed)
    {
        if (_sizes.TryGetValue(tray, out var size)) return size;
        var lengths = site.FindNeeded(tray).Select(slice => (long)slice.Length).ToList();
        size = (lengths.Sum(), lengths.Count != 0 && lengths.Average() < Tiers.SmallBytes);
        if (isClosed && size.Bytes != 0) _sizes[tray] = size;
        return size;
    }
}
