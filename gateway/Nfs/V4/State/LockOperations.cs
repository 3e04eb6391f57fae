using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Opens.Leased;
using Gateway.Nfs.V4.Sessions;
using Gateway.Protocol.Nfs4;
using Gateway.Replication.Store;

namespace Gateway.Nfs.V4.State;

/// <summary>LOCK, LOCKT and LOCKU: RFC 8881 §18.10 to §18.12.</summary>
/// <remarks>
/// A request never waits here, because a client that recovers its session waits for all slots. Files of the history have no locks: shared
/// ones are granted without being stored, because nothing that they would exclude is possible.
/// </remarks>
internal static class LockOperations
{
    public static async ValueTask<Nfs4Status> LockAsync(Compound compound)
    {
        var (args, place, client) = (Lock4Args.Read(ref compound.Input), compound.Current, compound.Client);
        var stateid = Stateids.Resolve(place, args.Stateid);
        var status = Stateids.Find(compound, place, stateid, args.NewOwner is null ? StateKind.Locks : StateKind.Open, out var state);
        if (status == Nfs4Status.Ok) status = Check(args, client, place, Stateids.OpenOf(place, state)?.Access);
        if (status == Nfs4Status.Ok) status = await CheckFileAsync(compound, place);
        if (status != Nfs4Status.Ok) return status;
        if (!Stateids.HasState(place)) return AnswerWithoutState(compound, stateid);
        var (owner, open, named) = args.NewOwner is { } given
            ? (new LockOwner(client.Key, given.Name.Span), stateid.Tail, null)
            : (state!.Owner, state.Open, state);
        var (request, locks) =
            (new LockRequest(place.Inode, owner, RangeOf(args.Range), IsExclusive(args.Type)), place.Tree.Opens.Leased.Locks);
        if (args.IsReclaim && !locks.IsHeld(request)) return Nfs4Status.ReclaimBad;
        var reply = new SlotReply(compound);
        var waits = args.Type >= Nfs4LockType.ReadAndWait;
        var result = await locks.LockAsync(
            request, client.Id, open, named, waits ? place.Handle.Span.ToArray() : null, Recorder(reply, client.Id));
        return result.Status == FileStatus.LockConflict ? Deny(compound, result.Conflict!) : reply.Answer(compound, result.Status);
    }

    public static async ValueTask<Nfs4Status> TestAsync(Compound compound)
    {
        var (args, place) = (LockT4Args.Read(ref compound.Input), compound.Current);
        var status = args.Range.IsValid ? await CheckFileAsync(compound, place) : Nfs4Status.Invalid;
        if (status != Nfs4Status.Ok || !Stateids.HasState(place)) return status;
        var owner = new LockOwner(compound.Client.Key, args.Owner.Name.Span);
        var result = await place.Tree.Locks.TestAsync(
            new(place.Inode, owner, RangeOf(args.Range), IsExclusive(args.Type)), compound.Call.Aborted);
        return result.Conflict is { } conflict ? Deny(compound, conflict) : result.Status.ToNfs4();
    }

    public static async ValueTask<Nfs4Status> UnlockAsync(Compound compound)
    {
        var (args, place) = (LockU4Args.Read(ref compound.Input), compound.Current);
        var stateid = Stateids.Resolve(place, args.Stateid);
        if (Stateids.Find(compound, place, stateid, StateKind.Locks, out var state) is var refusal and not Nfs4Status.Ok) return refusal;
        if (!args.Range.IsValid) return Nfs4Status.Invalid;
        if (state is null) return AnswerWithoutState(compound, stateid);
        var reply = new SlotReply(compound);
        return reply.Answer(
            compound, await place.Tree.Opens.Leased.Locks.UnlockAsync(state, RangeOf(args.Range), Recorder(reply, state.Client)));
    }

    private static bool IsExclusive(Nfs4LockType type) => type is Nfs4LockType.Write or Nfs4LockType.WriteAndWait;

    private static LockRange RangeOf(Nfs4LockRange range) => LockRange.Of(range.Offset, range.Length == ulong.MaxValue ? 0 : range.Length);

    /// <param name="opened">The access of the open; null if it is not known.</param>
    private static Nfs4Status Check(in Lock4Args args, Client client, in Place place, ShareAccess? opened)
    {
        if (!args.Range.IsValid) return Nfs4Status.Invalid;
        if (args.IsReclaim ? client.HasReclaimed : !client.HasReclaimed && !client.IsRestored)
            return args.IsReclaim ? Nfs4Status.NoGrace : Nfs4Status.Grace;
        if (IsExclusive(args.Type) && place.At.IsReadOnly) return Nfs4Status.ReadOnly;
        return opened?.HasFlag(IsExclusive(args.Type) ? ShareAccess.Write : ShareAccess.Read) == false && !client.IsRestored
            ? Nfs4Status.OpenMode
            : Nfs4Status.Ok;
    }

    private static async ValueTask<Nfs4Status> CheckFileAsync(Compound compound, Place place)
    {
        var (status, type) = await place.At.CheckLockingAsync(place.Inode, compound.Call.Aborted);
        return type is { } known and not InodeType.File ? known.RequireFile() : status.ToNfs4();
    }

    private static Action<MutationContext, StateId> Recorder(SlotReply reply, ulong client) => (rows, id) =>
    {
        var stateid = Stateids.Of(StateKind.Locks, id, client);
        reply.Store(rows, stateid.Write, stateid: stateid);
    };

    private static Nfs4Status AnswerWithoutState(Compound compound, in Nfs4Stateid given)
    {
        var isNext = Stateids.KindOf(given, compound.Client.Id) == StateKind.Locks;
        var stateid = Stateids.Of(StateKind.Locks, new StateId(0, isNext ? given.Sequence % uint.MaxValue + 1 : 1), compound.Client.Id);
        stateid.Write(compound.Output);
        compound.Current = compound.Current with { Stateid = stateid };
        return Nfs4Status.Ok;
    }

    // The id of another client would let this one create sessions for it, so it is not told.
    private static Nfs4Status Deny(Compound compound, LockRequest held)
    {
        var range = new Nfs4LockRange(held.Range.Start, held.Range.Length == 0 ? ulong.MaxValue : held.Range.Length);
        var name = held.Owner.Owner[..Math.Min(held.Owner.Owner.Length, Nfs4Protocol.OpaqueBytesMax)].ToArray();
        new Lock4Denied(range, held.Exclusive ? Nfs4LockType.Write : Nfs4LockType.Read, new Nfs4Owner(0, name)).Write(compound.Output);
        return Nfs4Status.Denied;
    }
}
