using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Authors;

/// <summary>The slices that one author has written to one file without a pause. No other file has used them.</summary>
internal sealed class SaveBurst(ulong author) : ISaveBurst
{
    /// <summary>The value is true if the slice has replaced other content. The first version of any bytes is never given up.</summary>
    private readonly Dictionary<SliceId, bool> _slices = [];

    /// <summary>Bytes that were removed from the file, and that no slice has replaced yet.</summary>
    private long _removedBytes;

    public ulong Author => author;

    /// <summary>By the record clock.</summary>
    public long BeganAt { get; set; }

    /// <summary>By the record clock.</summary>
    public long ChangedAt { get; set; }

    public int Count => _slices.Count;

    public void NoteRemoved(long bytes) => _removedBytes += bytes;

    public void Add(SliceRef slice)
    {
        var replaces = _removedBytes > slice.Length / 2;
        if (replaces) _removedBytes = Math.Max(0, _removedBytes - slice.Length);
        _slices[slice.Id] = replaces;
    }

    /// <summary>Call when the file has taken the name of another one, as in a save by rename.</summary>
    /// <param name="replaced">The burst of that file, if the same author had one.</param>
    public void Succeed(SaveBurst? replaced)
    {
        foreach (var slice in _slices.Keys) _slices[slice] = true;
        BeganAt = Math.Min(BeganAt, replaced?.BeganAt ?? BeganAt);
    }

    public bool Remove(SliceId slice) => _slices.Remove(slice, out var hasReplaced) && hasReplaced;
}
