using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>RENAME with the rules of POSIX (RFC 1813 §3.3.14).</summary>
internal sealed class RenameMutation(
    VolumeContext volume, Caller caller, RecordedReply? reply, InodeId from, byte[] fromName, InodeId to, byte[] toName)
    : TreeMutation(volume, caller, reply)
{
    /// <summary>The inode that the old name must refer to; null accepts any.</summary>
    public InodeId? Expected { get; init; }

    /// <summary>An existing target is replaced.</summary>
    public bool Replaces { get; init; } = true;

    /// <summary>How the new name is compared with existing ones.</summary>
    public NameMatch Match { get; init; }

    private readonly bool _sameDirectory = from.Number == to.Number;

    private Inode _from;
    private Inode _to;
    private NameLink _link;
    private NameLink _targetLink;
    private Inode _moved;
    private Inode _target;
    private ReadOnlyMemory<byte> _targetName;
    private bool _hasTarget;

    protected override AuditSubject? Subject => new(AuditAction.Rename, from, fromName, to, toName);

    protected override async ValueTask YieldAsync(IOpenFiles opens, CancellationToken cancellation)
    {
        await opens.YieldNameAsync(from, fromName, cancellation);
        await opens.YieldNameAsync(to, toName, cancellation);
        opens.BreakDirectory(from);
        if (!_sameDirectory) opens.BreakDirectory(to);
    }

    protected override ChangeResult Run(MutationContext context)
    {
        var status = LoadDirectories(context);
        if (status == FileStatus.Ok) status = CheckSource(context);
        if (status == FileStatus.Ok) status = CheckTarget(context);
        if (status == FileStatus.Ok) status = CheckRoots(context);
        if (status == FileStatus.Ok && _moved.IsDirectory && !_sameDirectory) status = CheckMove(context);
        if (status == FileStatus.Ok && !_sameDirectory && !ChangesNothing()) status = CheckQuotas(context);
        if (status == FileStatus.Ok && !_sameDirectory && !ChangesNothing()) status = CheckLimits(context);
        if (status != FileStatus.Ok) return Finish(status, _from.Before(), _to.Before());
        return ChangesNothing() ? Finish(FileStatus.Ok, _from.Before(), _to.Before()) : Move(context);
    }

    private FileStatus LoadDirectories(MutationContext context)
    {
        var first = LoadForChange(context, from, out _from);
        var second = LoadForChange(context, to, out _to);
        return first != FileStatus.Ok ? first : second;
    }

    private FileStatus CheckSource(MutationContext context)
    {
        if (!InodeRows.TryGetLink(context, from.Number, fromName, out _link)) return FileStatus.NoEntry;
        if (!InodeRows.TryGet(context, _link.Inode, out _moved))
            throw new InvalidDataException("A directory entry refers to a missing inode.");
        if (Expected is { } expected && expected != new InodeId(_link.Inode, _moved.Generation))
            return FileStatus.NoEntry;
        return Volume.Access.AllowsRemoval(context, from.Number, _from, _link.Inode, _moved, Caller)
            ? FileStatus.Ok
            : FileStatus.NotPermitted;
    }

    private FileStatus CheckTarget(MutationContext context)
    {
        _hasTarget = NameRows.TryFind(context, to.Number, toName, Match, out _targetLink, out _targetName);

        // The inode's own name in another spelling does not count as a target.
        if (_hasTarget && _sameDirectory && _targetLink.Cookie == _link.Cookie) _hasTarget = false;
        if (!_hasTarget) return FileStatus.Ok;
        if (!Replaces) return FileStatus.Exists;
        if (_targetLink.Inode == _link.Inode)
        {
            _target = _moved;
            return FileStatus.Ok;
        }

        if (!InodeRows.TryGet(context, _targetLink.Inode, out _target))
            throw new InvalidDataException("A directory entry refers to a missing inode.");

        if (!Volume.Access.AllowsRemoval(context, to.Number, _to, _targetLink.Inode, _target, Caller)) return FileStatus.NotPermitted;
        if (_moved.IsDirectory && !_target.IsDirectory) return FileStatus.NotDirectory;
        if (!_moved.IsDirectory && _target.IsDirectory) return FileStatus.IsDirectory;
        return _target.IsDirectory && _target.Entries > 0 ? FileStatus.NotEmpty : FileStatus.Ok;
    }

    private FileStatus CheckRoots(MutationContext context)
    {
        var isForbidden = Volume.Roots.Forbids(context, from, fromName, Caller)
            || Volume.Roots.Forbids(context, to, toName, Caller)
            || (_hasTarget && Volume.Roots.Forbids(context, to, _targetName.Span, Caller));
        return isForbidden && !ChangesNothing() ? FileStatus.NotPermitted : FileStatus.Ok;
    }

    /// <summary>True when both names are equal. Also when both refer to the same file: POSIX requires that, Windows does not.</summary>
    private bool ChangesNothing() =>
        (_sameDirectory && fromName.AsSpan().SequenceEqual(toName))
        || (_hasTarget && _targetLink.Inode == _link.Inode && Expected is null);

    /// <summary>A directory that moves to another one needs write permission, as its ".." changes. It must not move below itself.</summary>
    private FileStatus CheckMove(MutationContext context)
    {
        if (!Allows(context, _link.Inode, _moved, Permissions.Write)) return FileStatus.AccessDenied;

        for (var above = to.Number; above != InodeId.RootInode;)
        {
            if (above == _link.Inode) return FileStatus.InvalidArgument;
            if (!InodeRows.TryGet(context, above, out var inode))
                throw new InvalidDataException("A directory has no parent.");
            above = inode.Parent;
        }

        return FileStatus.Ok;
    }

    /// <summary>Only a single inode can move between quotas: a tree cannot be counted in one mutation.</summary>
    private FileStatus CheckQuotas(MutationContext context)
    {
        if (!_moved.IsDirectory && _from.QuotaDirectory == _to.QuotaDirectory) return FileStatus.Ok;
        if (QuotaDirectories.Nearest(context, from.Number) == QuotaDirectories.Nearest(context, to.Number)) return FileStatus.Ok;

        var isSingle = _moved.IsDirectory ? _moved.Entries == 0 && _moved.QuotaDirectory != _link.Inode : _moved.Links == 1;
        if (!isSingle || (_moved.Flags & InodeFlags.HasStreams) != 0) return FileStatus.CrossDevice;

        var freed = _hasTarget && _target.Links == 1 ? _target : default;
        var moved = _moved with { QuotaDirectory = _to.QuotaDirectory, Size = Volume.View.Describe(_link.Inode, _moved).Size };
        var before = _moved with { Size = moved.Size };
        return Volume.Quotas.Allows(context, before, moved, freed) ? FileStatus.Ok : FileStatus.QuotaExceeded;
    }

    /// <summary>All names of a file stay below one limit, because a file handle does not say by which name it was found.</summary>
    private FileStatus CheckLimits(MutationContext context) =>
        !_moved.IsDirectory && _moved.Links > 1 && Volume.Limits.In(context, from.Number) != Volume.Limits.In(context, to.Number)
            ? FileStatus.CrossDevice
            : FileStatus.Ok;

    private ChangeResult Move(MutationContext context)
    {
        var fromBefore = _from.Before();
        var toBefore = _to.Before();
        UnlinkSource(context);
        if (_hasTarget) Replace(context);
        if (HasListeners) NotifyRenamed();

        var cookie = _hasTarget ? _targetLink.CookieFor(context, _targetName.Span, toName) : null;
        InodeRows.Link(context, to.Number, ref _to, toName, _link.Inode, _moved.Type, cookie);
        if (_moved.IsDirectory)
        {
            _to.Links++;
            _moved.Parent = to.Number;
            Volume.Audit.ForgetPaths();
            Volume.Limits.NoteMove(context);
        }

        var isListChanged = !_sameDirectory && Following.AfterMove(context, Volume, _link.Inode, ref _moved, to.Number, Caller);

        // A running count may have passed an old cookie.
        if (!_sameDirectory || cookie is not null) QuotaDirectories.Adopt(context, to.Number, _to, _link.Inode, ref _moved);
        _moved.Touch(context.ClockNanoseconds, KeepsDeclared);
        InodeRows.Put(context, _link.Inode, _moved);
        var id = new InodeId(_link.Inode, _moved.Generation);
        if (!Caller.IsTrusted) Moved = id;
        Volume.Opens.RecordMove(context, id, (from, fromName), (to, toName));
        if (isListChanged) NotifyChange(context, id, _moved, ChangedParts.Security);
        PutChanged(context, to, ref _to, toBefore);
        if (_sameDirectory) _from = _to;
        else PutChanged(context, from, ref _from, fromBefore);
        if (_moved.IsDirectory) WaitingQuotas.Apply(context, _link.Inode, to.Number, toName);
        return Finish(FileStatus.Ok, fromBefore, toBefore);
    }

    private void UnlinkSource(MutationContext context)
    {
        InodeRows.Unlink(context, from.Number, ref _from, fromName, _link);
        if (_moved.IsDirectory) _from.Links--;
        if (_sameDirectory) _to = _from;

        // An NFS client deletes a file that it has open by a "silly rename", and removes that name at the close.
        if (toName.StartsWith(".nfs"u8)) Authored?.NoteUnlinked(_link.Inode, _moved, from.Number, fromName);
    }

    private void Replace(MutationContext context)
    {
        if (HasListeners) Notify(OfRemoval(_targetLink, _target, to, _targetName));
        InodeRows.Unlink(context, to.Number, ref _to, _targetName.Span, _targetLink);
        if (_target.IsDirectory) _to.Links--;
        if (_targetLink.Inode == _link.Inode) _moved.Links--;
        else DropLink(context, _targetLink.Inode, ref _target, to.Number, toName, isReplaced: true, successor: _link.Inode);
    }

    private void NotifyRenamed()
    {
        var inode = new InodeId(_link.Inode, _moved.Generation);
        var change = OfName(TreeChangeKind.Renamed, inode, _moved.Type, to, toName);
        Notify(change with { FromDirectory = from, FromName = fromName });
    }

    private ChangeResult Finish(FileStatus status, AttributesBefore fromBefore, AttributesBefore toBefore) => new()
    {
        Status = status,
        Directory = _from.Type == 0 ? default : new InodeChange(fromBefore, Volume.View.Describe(from.Number, _from)),
        TargetDirectory = _to.Type == 0 ? default : new InodeChange(toBefore, Volume.View.Describe(to.Number, _to)),
    };
}
