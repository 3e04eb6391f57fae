using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Keeps restores and ordinary exports away from claims.</summary>
internal static class ClaimGuard
{
    /// <summary>True for a restore that would have to replace <c>/claims</c>, or the directory of a claim.</summary>
    public static bool Forbids(IVolumeStore present, IVolumeStore past, RestoreJob job)
    {
        using var rows = present.OpenSnapshot();
        var top = ClaimRows.Top(rows);
        if (top == 0) return false;

        using var then = past.OpenSnapshot();
        if (job.Directory == 0) return InodeRows.TryGetLink(then, InodeId.RootInode, ClaimRows.TopName, out var link) && link.Inode != top;

        return ClaimRows.Pins(rows, job.Directory, job.Name)
            && !(job.Directory == top && InodeRows.TryGet(then, job.Source, out var source) && source.IsDirectory);
    }

    /// <summary>True if the way from one directory down to another one enters <c>/claims</c>.</summary>
    /// <param name="store">The volume, now or at an earlier time.</param>
    /// <param name="top">See <see cref="ClaimRows.Top"/>.</param>
    public static bool Enters(IVolumeStore store, ulong top, InodeId from, InodeId to)
    {
        using var rows = store.OpenSnapshot();
        return Ancestors.Of(rows, to.Number).TakeWhile(one => one.Number != from.Number).Any(one => one.Number == top);
    }
}
