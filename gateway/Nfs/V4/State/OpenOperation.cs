using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Opens.Leased;
using Gateway.Nfs.Exports;
using Gateway.Nfs.V4.Attributes;
using Gateway.Nfs.V4.Files;
using Gateway.Nfs.V4.Sessions;
using Gateway.Protocol.Nfs4;
using Gateway.Replication.Store;

namespace Gateway.Nfs.V4.State;

/// <summary>One OPEN, RFC 8881 §18.16. It writes nothing unless it creates, truncates or denies.</summary>
internal sealed class OpenOperation(Compound compound, Open4Args args, AttributeChanges changes)
{
    private const uint WishMask = 0xFF00;
    private const uint WantsNoDelegation = 0x400;
    private const uint CancelsWish = 0x500;

    /// <summary>The two bits that ask for a notice when a delegation becomes possible.</summary>
    private const uint NoticeMask = 0x3_0000;

    private readonly OpenWish _wish = new(
        compound.Client.Id, new LockOwner(compound.Client.Key, args.Owner.Name.Span), (ShareAccess)(args.Access & Open4Args.AccessMask),
        (ShareAccess)args.Deny, args.Claim == Nfs4Claim.Reclaim);

    private Nfs4Change _directory;

    private bool IsExclusive => args.Create >= Nfs4CreateMode.Exclusive;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Nfs4Status> RunAsync(Compound compound)
    {
        var args = Open4Args.Read(ref compound.Input);
        var (status, changes) = await AttributeReader.ReadAsync(compound, args.Attributes, InodeType.File);
        if (status == Nfs4Status.Ok) status = CheckModes(args);
        if (status == Nfs4Status.Ok) status = CheckClaim(args, compound.Client);
        if (status != Nfs4Status.Ok) return status;
        var open = new OpenOperation(compound, args, changes with { InheritsEntries = true });
        return await (args.Claim == Nfs4Claim.Name ? open.OpenByNameAsync() : open.OpenAsync(isMade: false));
    }

    private static Nfs4Status CheckModes(in Open4Args args) =>
        (args.Access & Open4Args.AccessMask) is 0 or > 3 || (args.Access & WishMask) > CancelsWish || args.Deny > 3
        || (args.Access & ~(Open4Args.AccessMask | WishMask | NoticeMask)) != 0
        || args.Create is not null && args.Claim is not (Nfs4Claim.Name or Nfs4Claim.Reclaim) ? Nfs4Status.Invalid : Nfs4Status.Ok;

    // There is no grace period. But a new client must say that it has nothing more to reclaim (RFC 8881 §18.51.3).
    private static Nfs4Status CheckClaim(in Open4Args args, Client client) => args.Claim switch
    {
        Nfs4Claim.Name => Nfs4Translation.CheckName(args.Name.Span) is var status and not Nfs4Status.Ok ? status : CheckGrace(client),
        Nfs4Claim.Handle => CheckGrace(client),
        Nfs4Claim.Reclaim => client.HasReclaimed ? Nfs4Status.NoGrace : Nfs4Status.Ok,
        Nfs4Claim.Delegation or Nfs4Claim.DelegationByHandle => Nfs4Status.BadStateid,

        // The others reclaim a delegation, and none was ever granted.
        _ => Nfs4Status.ReclaimBad,
    };

    private static Nfs4Status CheckGrace(Client client) => client.HasReclaimed || client.IsRestored ? Nfs4Status.Ok : Nfs4Status.Grace;

    private async ValueTask<Nfs4Status> OpenByNameAsync()
    {
        var directory = compound.Current;
        if (!directory.IsInVolume) return await RefuseInPseudoAsync();
        var found = await directory.At.LookupAsync(directory.Inode, args.Name.Span, compound.Call.Aborted);
        if (found.Status == FileStatus.NoEntry && args.Create is not null)
        {
            var made = await CreateAsync(directory);
            if (made != Nfs4Status.Exists || args.Create != Nfs4CreateMode.Unchecked) return made;

            // Another client was faster. If the name is gone again, this one starts again.
            found = await directory.At.LookupAsync(directory.Inode, args.Name.Span, compound.Call.Aborted);
            if (found.Status == FileStatus.NoEntry) return Nfs4Status.Delay;
        }

        if (found.Status != FileStatus.Ok) return found.Status.ToNfs4OfDirectory(found.Directory?.Type);
        if (args.Create == Nfs4CreateMode.Guarded) return Nfs4Status.Exists;
        if (IsExclusive && !directory.Tree.Inodes.HasVerifier(found.Attributes.Inode, args.Verifier)) return Nfs4Status.Exists;
        var change = found.Directory!.Value.ChangeTime.ToChange();
        (_directory, compound.Current) = (new Nfs4Change(IsAtomic: true, change, change), compound.PlaceOf(found.Attributes));

        // If the file was removed since the lookup, the client starts again. STALE would tell it that the directory is gone.
        var status = await OpenAsync(isMade: IsExclusive);
        return status == Nfs4Status.Stale ? Nfs4Status.Delay : status;
    }

    private async ValueTask<Nfs4Status> RefuseInPseudoAsync() => (await PathOperations.FindAsync(compound, args.Name)).Status switch
    {
        Nfs4Status.Ok => args.Create is null or Nfs4CreateMode.Unchecked ? Nfs4Status.IsDirectory : Nfs4Status.Exists,
        Nfs4Status.NoEntry when args.Create is not null => Nfs4Status.ReadOnly,
        var status => status,
    };

    private async ValueTask<Nfs4Status> CreateAsync(Place directory)
    {
        if (!directory.IsWritable(mayClaim: true)) return Nfs4Status.ReadOnly;
        var opens = directory.Tree.Opens.Leased.Opens;
        if (!opens.HasRoom(_wish.Client)) return FileStatus.TooManyOpens.ToNfs4();
        var reply = new SlotReply(compound, (reply, rows, result) =>
        {
            var file = result.Inode.After!.Value.Inode;
            Store(reply, rows, Describe(opens.AddCreated(rows, file, _wish), result.Directory.ToNfs4(), args.Attributes.Mask), file);
        });
        var made = await directory.Tree.Inodes.CreateAsync(
            directory.Inode, args.Name.Span, IsExclusive ? CreateMode.Exclusive : CreateMode.Guarded, changes, args.Verifier,
            directory.At.Caller, reply);
        return reply.Answer(compound, made.Status);
    }

    /// <param name="isMade">An earlier attempt of the client has created the file.</param>
    private async ValueTask<Nfs4Status> OpenAsync(bool isMade)
    {
        var file = compound.Current;
        if (!file.IsInVolume) return Nfs4Status.IsDirectory;
        var truncates = args is { Create: Nfs4CreateMode.Unchecked, Claim: Nfs4Claim.Name } && changes.Size == 0;
        if (await CheckAccessAsync(file, truncates, isMade || _wish.IsReclaim) is var refusal and not Nfs4Status.Ok) return refusal;
        if (!Stateids.HasState(file)) return Answer(new StateId(0, 1), isMade);

        // This cannot wait for CLOSE, because the open may be merged with one that writes.
        if (_wish.Access == ShareAccess.Read) file.Tree.Reader.NoteCachedRead(file.Inode, file.At.Caller);

        // An open that only reads may truncate too, and its reservation does not show that.
        var opens = file.Tree.Opens.Leased.Opens;
        if (truncates && await opens.IsDeniedAsync(file.Inode, ShareAccess.Write, spared: 0, compound.Call.Aborted))
            return Nfs4Status.ShareDenied;
        var (status, reserved) = await opens.ReserveAsync(file.Inode, _wish, compound.Call.Aborted);
        if (reserved is null)
            return status == FileStatus.SharingViolation && _wish.IsReclaim ? Nfs4Status.ReclaimConflict : status.ToNfs4();
        if (!truncates && opens.TryConfirm(reserved) is { } id) return Answer(id, isMade);
        try
        {
            return await ConfirmAsync(file, reserved, truncates);
        }
        finally
        {
            await opens.CancelAsync(reserved);
        }
    }

    // Whoever has opened a file may use it, whatever its mode has become. That is known only of its owner.
    private async ValueTask<Nfs4Status> CheckAccessAsync(Place file, bool truncates, bool wasOpen)
    {
        const AccessRights Reads = AccessRights.Read | AccessRights.Execute;
        var access = await file.At.AccessAsync(file.Inode, Reads | AccessRights.Modify, compound.Call.Aborted);
        if (access is not { Status: FileStatus.Ok, Attributes: { } inode }) return access.Status.ToNfs4();
        if (inode.Type != InodeType.File) return inode.Type.RequireFile();
        var writes = truncates || _wish.Access.HasFlag(ShareAccess.Write);
        if (writes && file.At.IsReadOnly) return Nfs4Status.ReadOnly;
        var lacksWrite = writes && !access.Granted.HasFlag(AccessRights.Modify);
        var lacksRead = _wish.Access.HasFlag(ShareAccess.Read) && (access.Granted & Reads) == 0;
        if (!lacksWrite && !lacksRead || wasOpen && inode.Uid == file.At.Caller.Uid) return Nfs4Status.Ok;
        file.Tree.Mutations.Volume.Audit.ReportUse(
            lacksWrite ? AuditAction.Write : AuditAction.Read, file.Inode, file.At.Caller, FileStatus.AccessDenied);
        return Nfs4Status.Access;
    }

    private async ValueTask<Nfs4Status> ConfirmAsync(Place file, LeasedState reserved, bool truncates)
    {
        var (states, set) = (file.Tree.Opens.Leased, truncates ? Nfs4Bitmap.Of(Nfs4Attr.Size) : default);
        var reply = new SlotReply(compound, (reply, rows, _) => Confirm(reply, rows));
        var status = truncates
            ? (await file.Tree.Attributes.SetAsync(file.Inode, new AttributeChanges { Size = 0 }, null, file.At.Caller, reply)).Status
            : await states.ChangeAsync(rows => Confirm(reply, rows));
        return reply.Answer(compound, status);

        void Confirm(SlotReply reply, MutationContext rows) =>
            Store(reply, rows, Describe(states.Opens.Confirm(rows, reserved), _directory, set));
    }

    private static void Store(SlotReply reply, MutationContext rows, Open4Res result, InodeId? made = null) =>
        reply.Store(rows, result.Write, made, result.Stateid);

    private Nfs4Status Answer(StateId id, bool isMade)
    {
        var result = Describe(id, _directory, isMade ? args.Attributes.Mask : default);
        result.Write(compound.Output);
        compound.Current = compound.Current with { Stateid = result.Stateid };
        return Nfs4Status.Ok;
    }

    // Without PRESERVE_UNLINKED: an open of the last second before a crash does not keep its file, so Linux is to rename it instead.
    private Open4Res Describe(StateId id, Nfs4Change directory, Nfs4Bitmap set) => new(
        Stateids.Of(StateKind.Open, id, _wish.Client), directory, Open4Res.PosixLocks | Open4Res.MayNotifyLock, set,
        (args.Access & WishMask) switch
        {
            0 => null,
            WantsNoDelegation => Open4Res.NotWanted,
            CancelsWish => Open4Res.Cancelled,
            _ => Open4Res.NotSupportedForType,
        });
}
