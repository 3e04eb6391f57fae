using System.Collections.Concurrent;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>The content of each closed tray. It is counted again only after a discard.</summary>
/// <remarks>One loop reads it. <see cref="NoteDiscarded"/> may be called from any thread.</remarks>
internal sealed class TraySizes(ITraySite site)
{
    private readonly Dictionary<TrayId, long> _bytes = [];
    private readonly ConcurrentDictionary<TrayId, bool> _changed = new();

    public void NoteDiscarded(SliceId slice) => _changed.TryAdd(TrayId.Of(slice), true);

    /// <summary>To be called before each round.</summary>
    public void Refresh()
    {
        foreach (var tray in _changed.Keys)
        {
            _changed.TryRemove(tray, out _);
            _bytes.Remove(tray);
        }
    }

    public long Of(TrayId tray, bool isClosed)
    {
        if (_bytes.TryGetValue(tray, out var bytes)) return bytes;

        bytes = site.FindNeeded(tray).Sum(slice => (long)slice.Length);
        if (isClosed && bytes != 0) _bytes[tray] = bytes;
        return bytes;
    }
}
