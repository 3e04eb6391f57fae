using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Keeps ordinary exports away from claims.</summary>
internal static class ClaimGuard
{
    /// <summary>True if the way from one directory down to another one enters <c>/claims</c>.</summary>
    /// <param name="store">The volume, now or at an earlier time.</param>
    /// <param name="top">See <see cref="ClaimRows.Top"/>.</param>
    public static bool Enters(IVolumeStore store, ulong top, InodeId from, InodeId to)
    {
        using var rows = store.OpenSnapshot();
        return Ancestors.Of(rows, to.Number).TakeWhile(one => one.Number != from.Number).Any(one => one.Number == top);
    }
}
