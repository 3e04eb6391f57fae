using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Opens.Leased;
using Gateway.Nfs.V4.Sessions;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.State;

/// <summary>CLOSE and OPEN_DOWNGRADE: RFC 8881 §18.2 and §18.18.</summary>
internal static class CloseOperations
{
    // It needs no row for its slot: at the next owner, the stateid of a closed open is one that was never saved.
    public static async ValueTask<Nfs4Status> CloseAsync(Compound compound)
    {
        var place = compound.Current;
        var stateid = Stateids.Resolve(place, Close4Args.Read(ref compound.Input).Stateid);
        if (Stateids.Find(compound, place, stateid, StateKind.Open, out var open) is var refusal and not Nfs4Status.Ok) return refusal;
        if (open is { Access: ShareAccess.Read | ShareAccess.Write, HasWritten: false })
            place.Tree.Reader.NoteCachedRead(place.Inode, place.At.Caller);
        var status = Stateids.HasState(place)
            ? await place.Tree.Opens.Leased.Opens.CloseAsync(place.Inode, compound.Client.Id, stateid.Tail, stateid.Sequence)
            : FileStatus.Ok;
        if (status == FileStatus.GuardMismatch) return Nfs4Status.OldStateid;

        // A former owner cannot know whether the present one has a row of the open.
        if (status != FileStatus.Ok || !await place.Tree.ConfirmOwnedAsync(compound.Call.Aborted)) return compound.Disconnect();
        return Answer(compound, Nfs4Stateid.Invalid);
    }

    public static async ValueTask<Nfs4Status> DowngradeAsync(Compound compound)
    {
        var (args, place, client) = (OpenDowngrade4Args.Read(ref compound.Input), compound.Current, compound.Client);
        var stateid = Stateids.Resolve(place, args.Stateid);
        if (Stateids.Find(compound, place, stateid, StateKind.Open, out var open) is var refusal and not Nfs4Status.Ok) return refusal;
        if ((args.Access & Open4Args.AccessMask) is 0 or > 3 || args.Deny > 3) return Nfs4Status.Invalid;
        var next = stateid with { Sequence = stateid.Sequence % uint.MaxValue + 1 };
        if (open is null) return Answer(compound, next);
        var (access, deny) = ((ShareAccess)(args.Access & Open4Args.AccessMask), (ShareAccess)args.Deny);

        // After a takeover, an open may lack access that the client had before. It does not get that by a downgrade.
        if (!open.Deny.HasFlag(deny) || !open.Access.HasFlag(access) && !client.IsRestored) return Nfs4Status.Invalid;
        var reply = new SlotReply(compound);
        var hasRow = false;
        var (status, id) = await place.Tree.Opens.Leased.Opens.DowngradeAsync(
            open, access & open.Access, deny, stateid.Sequence, (rows, id) =>
        {
            var changed = Stateids.Of(StateKind.Open, id, client.Id);
            reply.Store(rows, changed.Write, stateid: changed);
            hasRow = true;
        });
        return hasRow || status != FileStatus.Ok
            ? reply.Answer(compound, status)
            : Answer(compound, Stateids.Of(StateKind.Open, id, client.Id));
    }

    private static Nfs4Status Answer(Compound compound, Nfs4Stateid stateid)
    {
        stateid.Write(compound.Output);
        compound.Current = compound.Current with { Stateid = stateid };
        return Nfs4Status.Ok;
    }
}
