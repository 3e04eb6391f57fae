using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Access;

/// <summary>Checks access in the live tree: both the inode and the share that it is in must allow it (ADR 56).</summary>
internal sealed class LimitedAccess(SidMap sids, ShareLimits limits) : InodeAccess(sids)
{
    /// <summary>The checks of the inode alone.</summary>
    public InodeAccess Own { get; } = new(sids);

    public override bool Allows(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted) =>
        Own.Allows(rows, number, inode, caller, wanted) && FindRefusing(rows, number, inode, caller, wanted) is null;

    public override bool AllowsData(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted, DataAccess access) =>
        Own.AllowsData(rows, number, inode, caller, wanted, access)
        && (access == DataAccess.CheckedAtOpen || FindRefusing(rows, number, inode, caller, wanted) is null);

    public override bool AllowsReading(IRowReader rows, ulong number, in Inode inode, SecurityToken token) =>
        Own.AllowsReading(rows, number, inode, token) && FindRefusing(rows, number, inode, token.Caller, Permissions.Read) is null;

    public override bool AllowsTraversal(IRowReader rows, ulong number, in Inode inode, SecurityToken token) =>
        token.PassesAll || (Own.AllowsTraversal(rows, number, inode, token)
            && FindRefusing(rows, number, inode, token.Caller, Permissions.Execute) is null);

    public override bool ActsAsOwner(IRowReader rows, ulong number, in Inode inode, in Caller caller) =>
        IsOwner(inode, caller) && FindRefusing(rows, number, inode, caller, Permissions.Write) is null;

    public override AccessMask Limit(IRowReader rows, ulong number, ulong directory, SecurityToken token, AccessMask rights)
    {
        if (!limits.MayExist || token.Caller.BypassesChecks || !InodeRows.TryGet(rows, number, out var inode)) return rights;

        // A file with hard links may have its newest name elsewhere.
        var chain = directory == 0 || inode.IsDirectory ? limits.Of(rows, number, inode) : limits.In(rows, directory);
        var managing = token.ManagesPermissions ? SecurityToken.ManagingRights : AccessMask.None;
        if (!Admits(Permissions.Write)) rights &= ~Writes | managing;
        if (!Admits(Permissions.Read)) rights &= ~(AccessMask.ReadData | AccessMask.ReadExtendedAttributes);
        if (!Admits(Permissions.Execute)) rights &= ~AccessMask.Execute;
        return rights;

        bool Admits(uint wanted) => FindRefusing(rows, chain, number, inode.IsDirectory, token.Caller, wanted) is null;
    }

    /// <summary>The directory whose list does not give the wanted rwx bits; null if there is none.</summary>
    public ulong? FindRefusing(IRowReader rows, ulong number, in Inode inode, in Caller caller, uint wanted) =>
        caller.BypassesChecks ? null : FindRefusing(rows, limits.Of(rows, number, inode), number, inode.IsDirectory, caller, wanted);

    private static uint Replace(uint bits, uint one, uint other) => (bits & one) == 0 ? bits : (bits & ~one) | other;

    private ulong? FindRefusing(IRowReader rows, LimitChain? chain, ulong number, bool isDirectory, in Caller caller, uint wanted)
    {
        // Running a program reads it.
        if (!isDirectory) wanted = Replace(wanted, Permissions.Execute, Permissions.Read);
        for (; chain is not null; chain = chain.Outer)
        {
            if (chain.Directory == number || !InodeRows.TryGet(rows, chain.Directory, out var top)) continue;

            var needed = top.Limit == ShareLimit.PerUser ? Replace(wanted, Permissions.Write, Permissions.Read) : wanted;
            if (!Own.Allows(rows, chain.Directory, top, caller, needed)) return chain.Directory;
        }

        return null;
    }
}
