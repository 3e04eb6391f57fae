using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Buffers;

/// <summary>The files of a volume whose written data is not durable yet, or became so a moment ago. Thread-safe.</summary>
internal sealed class DirtyFiles(IVolumeStore store, TimeProvider clock)
{
    private readonly ConcurrentDictionary<ulong, DirtyFile> _files = new();
    private int _count;

    /// <summary>False in the usual case, when no file has anything to overlay. This check does not read the table.</summary>
    public bool HasAny => Volatile.Read(ref _count) > 0;

    /// <summary>All files. Files may be added and removed during the enumeration.</summary>
    public IEnumerable<KeyValuePair<ulong, DirtyFile>> All => _files;

    public bool TryGet(ulong number, [NotNullWhen(true)] out DirtyFile? file)
    {
        file = null;
        return HasAny && _files.TryGetValue(number, out file);
    }

    /// <summary>The file's entry; a new one when there is none.</summary>
    public DirtyFile GetOrAdd(InodeId inode)
    {
        if (_files.TryGetValue(inode.Number, out var file)) return file;

        var added = new DirtyFile(inode) { Epoch = store.Epoch, TouchedAt = clock.GetTimestamp() };
        file = _files.GetOrAdd(inode.Number, added);
        if (ReferenceEquals(file, added)) Interlocked.Increment(ref _count);
        return file;
    }

    /// <summary>Removes a file under its lock. Callers that still hold the entry see that it is dead and look again.</summary>
    public void Remove(ulong number, DirtyFile file)
    {
        file.IsDead = true;
        _files.TryRemove(number, out _);
        Interlocked.Decrement(ref _count);
    }

    /// <summary>Adds the size and times of buffered writes to the attributes.</summary>
    public void Overlay(ulong number, ref Inode inode)
    {
        if (!TryGet(number, out var file)) return;
        lock (file.Sync) file.Overlay(ref inode);
    }

    /// <summary>True when writes of the file wait in buffers.</summary>
    public bool IsBuffered(ulong number)
    {
        if (!TryGet(number, out var file)) return false;
        lock (file.Sync) return file.Buffers.Count > 0 || file.Exclusive is not null;
    }

    /// <summary>Like <see cref="IsBuffered"/>, but false for a flushed file that is in exclusive use.</summary>
    public bool HasBuffers(ulong number)
    {
        if (!TryGet(number, out var file)) return false;
        lock (file.Sync) return file.Buffers.Count > 0;
    }
}
