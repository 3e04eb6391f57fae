using System.Collections.Concurrent;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Watches;

/// <summary>
/// The watches of the directories of a volume. Reports changes to them, whatever protocol made the changes. Without watches a change
/// costs one comparison. Thread-safe.
/// </summary>
public sealed class WatchTable : TreeListener
{
    /// <summary>How many watches one volume may have.</summary>
    public const int WatchesMax = 1 << 16;

    /// <summary>The most bytes that one watch buffers between two requests.</summary>
    public const int BytesMax = 1 << 20;

    private readonly PathWalker _paths;
    private readonly Lock _sync = new();
    private readonly ConcurrentDictionary<ulong, Watch[]> _watches = [];
    private int _count;
    private int _subtrees;

    internal WatchTable(PathWalker paths) => _paths = paths;

    public int Count => Volatile.Read(ref _count);

    public override bool IsListening => Count != 0;

    /// <summary>Watches a directory. Null when there are too many watches.</summary>
    /// <param name="subtree">True to watch everything below the directory too. Names are then paths from it.</param>
    /// <param name="bytesMax">The most that the watch buffers between two requests: the size of the client's buffer.</param>
    public Watch? Add(InodeId directory, ChangedParts filter, bool subtree, int bytesMax, SecurityToken? reader = null)
    {
        lock (_sync)
        {
            if (_count >= WatchesMax) return null;

            var added = new Watch(this, directory, filter, subtree, Math.Clamp(bytesMax, 0, BytesMax)) { Reader = reader };
            _watches[directory.Number] = [.. _watches.GetValueOrDefault(directory.Number, []), added];
            _count++;
            if (subtree) _subtrees++;
            return added;
        }
    }

    internal void Remove(Watch watch)
    {
        lock (_sync)
        {
            if (!_watches.TryGetValue(watch.Directory.Number, out var present) || !present.Contains(watch)) return;

            var left = present.Where(other => other != watch).ToArray();
            if (left.Length == 0) _watches.TryRemove(watch.Directory.Number, out _);
            else _watches[watch.Directory.Number] = left;
            _count--;
            if (watch.Subtree) _subtrees--;
        }
    }

    /// <summary>Ends the watches of a directory that is removed, or will be with its last open.</summary>
    internal void NoteDeleted(InodeId directory)
    {
        if (Count == 0) return;
        foreach (var watch in Of(directory)) watch.End(WatchOutcome.DirectoryDeleted);
    }

    /// <summary>Has all clients list their directories again.</summary>
    internal void OverflowAll()
    {
        foreach (var watch in _watches.Values.SelectMany(watches => watches)) watch.Overflow();
    }

    public override void OnChange(TreeChange change)
    {
        if (Count == 0) return;

        switch (change.Kind)
        {
            case TreeChangeKind.Added:
                Notify(change, WatchAction.Added);
                break;
            case TreeChangeKind.Removed:
                Notify(change, WatchAction.Removed);
                if (change.Type == InodeType.Directory) NoteDeleted(change.Inode);
                break;
            case TreeChangeKind.Modified:
                Notify(change, WatchAction.Modified);
                break;
            case TreeChangeKind.Renamed:
                NotifyRenamed(change);
                break;
            case TreeChangeKind.StreamAdded:
                Notify(change, WatchAction.AddedStream);
                break;
            case TreeChangeKind.StreamRemoved:
                Notify(change, WatchAction.RemovedStream);
                break;
            case TreeChangeKind.StreamRenamed:
                Notify(change.Directory, change.Name, change.FromName, WatchAction.RemovedStream, change.Parts);
                Notify(change, WatchAction.AddedStream);
                break;
            case TreeChangeKind.StreamModified:
                Notify(change, WatchAction.ModifiedStream);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// A rename within a directory changes the name. A move to another one removes the name here and adds it there. Windows also
    /// reports a renamed file as modified, and clients wait for that.
    /// </summary>
    private void NotifyRenamed(TreeChange change)
    {
        var stays = change.FromDirectory == change.Directory;
        var (left, came) = stays
            ? (WatchAction.RenamedOldName, WatchAction.RenamedNewName)
            : (WatchAction.Removed, WatchAction.Added);
        Notify(change.FromDirectory, change.FromName, default, left, change.Parts);
        Notify(change, came);
        if (change.Type != InodeType.Directory)
        {
            var again = ChangedParts.Attributes | ChangedParts.Creation;
            Notify(change.Directory, change.Name, default, WatchAction.Modified, again);
        }
    }

    private void Notify(TreeChange change, WatchAction action) =>
        Notify(change.Directory, change.Name, change.Stream, action, change.Parts);

    private void Notify(
        InodeId directory, ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> stream, WatchAction action,
        ChangedParts parts)
    {
        var path = new List<ReadOnlyMemory<byte>> { name };
        foreach (var watch in Of(directory)) Notify(watch, path, stream, action, parts);
        if (Volatile.Read(ref _subtrees) == 0) return;

        List<InodeId> between = [directory];
        foreach (var (above, below) in _paths.Ascend(directory))
        {
            path.Insert(0, below);
            foreach (var watch in Of(above))
            {
                if (!watch.Subtree || (watch.Filter & parts) == 0) continue;
                if (watch.Reader is null || _paths.MayList(between, watch.Reader)) Notify(watch, path, stream, action, parts);
            }

            between.Add(above);
        }
    }

    private static void Notify(
        Watch watch, List<ReadOnlyMemory<byte>> path, ReadOnlyMemory<byte> stream, WatchAction action,
        ChangedParts parts)
    {
        if ((watch.Filter & parts) != 0) watch.Add(new WatchEvent(action, [.. path]) { Stream = stream });
    }

    private Watch[] Of(InodeId directory) =>
        _watches.TryGetValue(directory.Number, out var present)
            ? Array.FindAll(present, watch => watch.Directory == directory)
            : [];
}
