using System.Runtime.InteropServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Opens.Leased;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.State;

/// <summary>
/// Makes and checks stateids (RFC 8881 §8.2). A stateid grants no right: every read and write is checked as in version 3.
/// </summary>
/// <remarks>
/// <code>
/// kind (1) | check (3) | number (8)
/// </code>
/// The check is a hash of client, kind and number. So the stateid of an open that an earlier owner has not saved can be told from garbage,
/// and counts like the anonymous one. Files of the history have no state: theirs has the number 0.
/// </remarks>
internal static class Stateids
{
    /// <summary>The key is fixed, because another process must find the same check. It keeps out mistakes, not attackers.</summary>
    private static readonly SipHash Hash = new("nasgate-stateid1"u8);

    public static Nfs4Stateid Of(StateKind kind, StateId id, ulong client)
    {
        var check = (uint)(Hash.Hash(MemoryMarshal.AsBytes<ulong>([client, (ulong)kind, id.Number])) & 0xFF_FFFF);
        return new Nfs4Stateid(id.Version, (uint)kind << 24 | check, id.Number);
    }

    /// <summary>The kind of a stateid that some owner has made for the client; otherwise null.</summary>
    public static StateKind? KindOf(in Nfs4Stateid stateid, ulong client) =>
        (StateKind)(stateid.Head >> 24) is var kind and (StateKind.Open or StateKind.Locks)
        && Of(kind, new StateId(stateid.Tail, 0), client).Head == stateid.Head ? kind : null;

    /// <summary>Puts the current stateid in the place of the one that stands for it.</summary>
    public static Nfs4Stateid Resolve(in Place place, in Nfs4Stateid stateid) =>
        stateid != Nfs4Stateid.Current ? stateid
        : place.Stateid is { } current && current != Nfs4Stateid.Invalid ? current with { Sequence = 0 }
        : Nfs4Stateid.Invalid;

    /// <summary>Finds the state of a stateid in a table.</summary>
    /// <param name="state">With Ok it is null if the file has no state, or if an earlier owner has made the open and not saved it.</param>
    public static Nfs4Status Find(LeasedTable table, in Nfs4Stateid stateid, ulong client, out LeasedState? state)
    {
        state = null;
        if (KindOf(stateid, client) is not { } kind) return Nfs4Status.BadStateid;
        if (stateid.Tail == 0) return Nfs4Status.Ok;
        lock (table.Sync)
        {
            state = table.Find(stateid.Tail);
            if (state is null) return kind == StateKind.Open && !table.HasIssued(stateid.Tail) ? Nfs4Status.Ok : Nfs4Status.BadStateid;
            return state.Client == client && state.Kind == kind ? CheckVersion(state, stateid.Sequence) : Nfs4Status.BadStateid;
        }
    }

    /// <summary>The same for a stateid of one kind, which must be of the file.</summary>
    public static Nfs4Status Find(Compound compound, in Place place, in Nfs4Stateid stateid, StateKind? kind, out LeasedState? state)
    {
        var status = Find(place.Tree.Opens.Leased.Table, stateid, compound.Client.Id, out state);
        var isOfOther = state is not null && state.File != place.Inode || stateid.Tail == 0 && HasState(place);
        return isOfOther || kind is not null && kind != (StateKind)(stateid.Head >> 24) ? Nfs4Status.BadStateid : status;
    }

    public static bool HasState(in Place place) => !place.Tree.IsHistorical && !place.Tree.IsCopy;

    /// <summary>For a read or write: the stateid must have the access, or else no open may deny it.</summary>
    public static ValueTask<Nfs4Status> CheckUseAsync(Compound compound, in Place place, Nfs4Stateid stateid, ShareAccess access)
    {
        stateid = Resolve(place, stateid);
        if (stateid == Nfs4Stateid.Anonymous || stateid == Nfs4Stateid.ReadBypass)
            return CheckDenialsAsync(compound, place, access, spared: 0);
        if (Find(compound, place, stateid, null, out var state) is var status and not Nfs4Status.Ok) return new(status);
        if (state?.IsEnded == true) return new(Nfs4Status.BadStateid);
        var open = OpenOf(place, state);
        if (access == ShareAccess.Write) open?.HasWritten = true;
        if (open?.Access.HasFlag(access) == true) return new(Nfs4Status.Ok);

        // Clients read through an open for writing, to fill their pages. After a takeover, an open may lack what the client had before.
        return open is not null && access == ShareAccess.Write && !compound.Client.IsRestored
            ? new(Nfs4Status.OpenMode)
            : CheckDenialsAsync(compound, place, access, compound.Client.Id);
    }

    /// <summary>An open itself, or the open through which locks were taken. Null if it is not known.</summary>
    public static LeasedState? OpenOf(in Place place, LeasedState? state)
    {
        if (state?.Kind != StateKind.Locks) return state;
        var table = place.Tree.Opens.Leased.Table;
        lock (table.Sync) return table.Find(state.Open);
    }

    // RFC 8881 §8.2.2. The row of a restored open may be older than what the client has seen.
    private static Nfs4Status CheckVersion(LeasedState state, uint sequence) =>
        sequence == 0 || sequence == state.Version || state is { IsRestored: true, Kind: StateKind.Open } ? Nfs4Status.Ok
        : unchecked((int)(sequence - state.Version)) < 0 ? Nfs4Status.OldStateid
        : Nfs4Status.BadStateid;

    private static async ValueTask<Nfs4Status> CheckDenialsAsync(Compound compound, Place place, ShareAccess access, ulong spared) =>
        HasState(place) && await place.Tree.Opens.Leased.Opens.IsDeniedAsync(place.Inode, access, spared, compound.Call.Aborted)
            ? Nfs4Status.Locked
            : Nfs4Status.Ok;
}
