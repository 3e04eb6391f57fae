using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.Past;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Past;

/// <summary>Exchanges the entries of two directories, in steps that are small enough for a mutation each.</summary>
/// <param name="kept">The directory that clients use. What they add to it meanwhile stays, unless it takes a name that is needed.</param>
/// <param name="other">The directory that nobody uses.</param>
internal sealed class EntryExchange(ulong kept, ulong other)
{
    private const int EntriesPerStep = 100;

    /// <summary>Entries with later cookies have been moved, or are new.</summary>
    private (ulong Kept, ulong Other) _ends;

    public bool Done { get; private set; }

    /// <summary>The second of the first step.</summary>
    public long Second { get; private set; }

    /// <param name="inode">Of the directory that clients use; the caller puts it.</param>
    /// <returns>What has left the directory that clients use, and what has come to it.</returns>
    public List<(byte[] Name, NameLink Link, bool IsAdded)> Step(MutationContext context, ref Inode inode)
    {
        if (!NodeRows.TryGet(context, other, out var otherInode)) throw new InvalidDataException("A restored directory is gone.");
        if (_ends == default) _ends = (inode.NextCookie, otherInode.NextCookie);

        var moved = new List<(byte[] Name, NameLink Link, bool IsAdded)>();
        var names = FindNames(context, kept, _ends.Kept);
        if (names.Count == 0) names = FindNames(context, other, _ends.Other);
        foreach (var name in names)
        {
            var leaves = TryTake(context, kept, ref inode, name, out var old);
            var comes = TryTake(context, other, ref otherInode, name, out var restored);
            if (leaves) Give(context, other, ref otherInode, name, old);
            if (comes) Give(context, kept, ref inode, name, restored);
            if (leaves) moved.Add((name, old, false));
            if (comes) moved.Add((name, restored, true));
        }

        NodeRows.Put(context, other, otherInode);
        Done = names.Count == 0;
        if (Second == 0) Second = Moment.FindPresent(context).Second;
        return moved;
    }

    private static List<byte[]> FindNames(MutationContext context, ulong directory, ulong end) =>
        [.. NodeRows.ListEntries(context, directory, EntriesPerStep).Where(entry => entry.Link.Cookie < end).Select(entry => entry.Name)];

    private static bool TryTake(MutationContext context, ulong directory, ref Inode inode, byte[] name, out NameLink link)
    {
        if (!NodeRows.TryGetLink(context, directory, name, out link)) return false;
        NodeRows.Unlink(context, directory, ref inode, name, link);
        if (link.Type == NodeType.Directory) inode.Links--;
        return true;
    }

    private static void Give(MutationContext context, ulong directory, ref Inode inode, byte[] name, in NameLink link)
    {
        NodeRows.Link(context, directory, ref inode, name, link.Inode, link.Type);
        if (inode.QuotaDirectory is not null) CountMutation.Mark(context, directory);
        if (link.Type != NodeType.Directory) return;

        inode.Links++;
        if (!NodeRows.TryGet(context, link.Inode, out var moved)) throw new InvalidDataException("A name leads nowhere.");
        moved.Parent = directory;
        NodeRows.Put(context, link.Inode, moved);
    }
}
