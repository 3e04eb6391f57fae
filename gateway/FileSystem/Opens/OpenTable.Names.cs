using Gateway.FileSystem.Security;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

public sealed partial class OpenTable
{
    /// <summary>True for a directory that is removed with its last open: nothing may be created in it.</summary>
    internal bool IsDeletePending(InodeId directory)
    {
        if (Find(directory) is not { } entry) return false;
        lock (entry.Sync) return entry.Names.Exists(name => name.DeletePending);
    }

    /// <inheritdoc cref="OpenedFile.FindRemoval(OpenedName)"/>
    internal Task? FindRemoval(InodeId file, Place place)
    {
        if (Find(file) is not { } entry) return null;
        lock (entry.Sync) return entry.FindName(place.Directory, place.Name) is { } name ? entry.FindRemoval(name) : null;
    }

    /// <summary>Waits for the closes in progress that remove names from the directory. Checks all files that are open.</summary>
    internal async ValueTask WaitForRemovalsAsync(InodeId directory)
    {
        foreach (var entry in _files.Values)
        {
            while (FindAny(entry) is { } removal) await removal;
        }

        Task? FindAny(OpenedFile entry)
        {
            lock (entry.Sync)
            {
                return entry.Names.Where(name => name.Place.Directory == directory).Select(entry.FindRemoval)
                    .FirstOrDefault(removal => removal is not null);
            }
        }
    }

    /// <summary>True while another open may delete the directory: names in it must not change then.</summary>
    internal bool IsOpenToDelete(InodeId directory, Open by)
    {
        if (Find(directory) is not { } entry) return false;
        lock (entry.Sync)
        {
            return entry.Find(directory) is { } content
                && content.Opens.Exists(open => open != by && (open.Access & AccessMask.Delete) != 0);
        }
    }

    /// <summary>False while an open of the file does not share its deletion (ADR 13).</summary>
    internal bool MayBeReplaced(InodeId file)
    {
        if (Find(file) is not { } entry) return true;
        lock (entry.Sync)
        {
            return entry.Contents.TrueForAll(
                content => content.Opens.TrueForAll(open => (open.Share & ShareModes.Delete) != 0));
        }
    }

    /// <summary>
    /// The opens below a directory. Checks all opens: renames of directories are rare, and an index would slow down every open.
    /// </summary>
    internal IEnumerable<Open> OpensBelow(InodeId directory) =>
        All().Where(open => open.File != directory && Names.IsWithin(open.Directory, directory));

    /// <inheritdoc/>
    /// <remarks>The name changes in memory at once too, because later records use it before listeners are notified.</remarks>
    public void RecordMove(
        MutationContext rows, InodeId inode, (InodeId Directory, byte[] Name) from, (InodeId Directory, byte[] Name) to)
    {
        if (Find(inode) is not { PersistentOpens: > 0 } entry) return;
        lock (entry.Sync)
        {
            if (entry.FindName(from.Directory, from.Name) is not { } name) return;

            name.Place = new Place(to.Directory, to.Name);
            entry.NoteChange(open => open.OpenedName == name);
            entry.Record(rows);
        }
    }

    /// <inheritdoc/>
    public void RecordStreamMove(MutationContext rows, InodeId file, ulong stream, byte[] toName)
    {
        if (Find(file) is not { PersistentOpens: > 0 } entry) return;
        lock (entry.Sync)
        {
            foreach (var content in entry.Contents)
            {
                if (content.Inode.Number != stream) continue;
                foreach (var open in content.Opens)
                {
                    open.StreamName = toName;
                    open.Persistence?.NoteChange();
                }
            }

            entry.Record(rows);
        }
    }

    /// <summary>Follows a rename without an open, as over NFS: the opens get the new name of their file.</summary>
    internal void Follow(InodeId inode, InodeId from, ReadOnlySpan<byte> fromName, InodeId to, ReadOnlySpan<byte> toName)
    {
        if (Find(inode) is not { } entry) return;
        lock (entry.Sync)
        {
            if (entry.FindName(from, fromName) is { } name) name.Place = new Place(to, toName.ToArray());
        }
    }
}
