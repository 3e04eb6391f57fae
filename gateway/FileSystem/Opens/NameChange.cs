using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>A rename of an open file, or a new hard link to it (MS-FSA 2.1.5.14.11 and 2.1.5.14.6).</summary>
internal sealed class NameChange(Open open, InodeId to, ReadOnlyMemory<byte> name, bool replace)
{
    private readonly Place _from = open.OpenedName.Place;

    /// <summary>The long name that the file gets when the requested name is the short form of it.</summary>
    private ReadOnlyMemory<byte>? _longName;

    /// <summary>The creation time of the file that had the new name before.</summary>
    private Timestamp? _birthTime;

    /// <summary>Called before the change waits for others.</summary>
    public Action? Pending { get; init; }

    private OpenTable Table => open.Table;

    private ReadOnlyMemory<byte> Name => _longName ?? name;

    public async ValueTask<FileStatus> RenameAsync(bool posix, CancellationToken cancellation)
    {
        if (open.Name.IsEmpty || open.Names.IsServedRoot) return FileStatus.AccessDenied;

        var status = await Table.YieldHandlesAsync(open, Pending, cancellation);
        if (status != FileStatus.Ok) return status;
        if (Table.IsOpenToDelete(_from.Directory, open) || Table.IsOpenToDelete(to, open))
            return FileStatus.SharingViolation;

        if (open.IsDirectory) status = await ClearBelowAsync(posix, cancellation);
        if (status == FileStatus.Ok) status = await CheckTargetAsync(cancellation);
        if (status != FileStatus.Ok) return status;

        var renamed = await open.Tree.Names.RenameAsync(
            new RenameRequest
            {
                From = _from.Directory,
                FromName = _from.Name,
                Expected = open.File,
                To = to,
                ToName = Name,
                Replace = replace,
                Match = NameMatch.IgnoreCase,
            },
            open.Caller,
            cancellation);
        if (renamed.Status != FileStatus.Ok) return renamed.Status;

        open.Names.MoveTo(to, Name.ToArray());
        if (open.Type == InodeType.File) await TunnelAsync();
        Table.BreakDirectory(_from.Directory, open);
        if (to != _from.Directory) Table.BreakDirectory(to, open);
        return FileStatus.Ok;
    }

    public async ValueTask<FileStatus> LinkAsync(CancellationToken cancellation)
    {
        if (open.Type == InodeType.Directory) return FileStatus.IsDirectory;

        var status = await CheckTargetAsync(cancellation);
        if (status != FileStatus.Ok) return status;

        var linked = await open.Tree.Names.LinkAsync(
            open.File, to, Name, replace, NameMatch.IgnoreCase, open.Caller, cancellation);
        if (linked.Status == FileStatus.Ok) Table.BreakDirectory(to, open);
        return linked.Status;
    }

    /// <summary>MS-FSA 2.1.4.2: opens that clients only cache do not prevent the rename of a directory above them.</summary>
    private async ValueTask<FileStatus> ClearBelowAsync(bool posix, CancellationToken cancellation)
    {
        var status = await Table.YieldHandlesBelowAsync(open, sparesOwn: posix, Pending, cancellation);
        return status == FileStatus.Ok && !posix && Table.OpensBelow(open.File).Any() ? FileStatus.AccessDenied : status;
    }

    /// <summary>Tunneling: the old name keeps the creation time of the file, and the file gets that of the new name.</summary>
    private async ValueTask TunnelAsync()
    {
        if (open.Attributes.ReadBirthTime() is not { } own) return;

        Table.Tunnel.Keep(_from.Directory, _from.Name, own);

        // The rename is done and must be reported so. If this fails, the file keeps its own time, as it does after a failover.
        if (_birthTime is { } former && former != own) await open.Attributes.SetBirthTimeAsync(former);
    }

    /// <summary>Ok when the directory may take the name, and an existing target may be replaced.</summary>
    private async ValueTask<FileStatus> CheckTargetAsync(CancellationToken cancellation)
    {
        var (status, rights) = await OpenRights.GrantedAsync(open.Tree, to, null, open.Token, cancellation);
        if (status != FileStatus.Ok) return status;

        var needed = open.IsDirectory ? AccessMask.AppendData : AccessMask.WriteData;
        if (to != _from.Directory && (rights & needed) == 0) return FileStatus.AccessDenied;
        if (Table.IsDeletePending(to)) return FileStatus.DeletePending;

        var walk = await open.Tree.Paths.WalkAsync(to, [name], open.Holder.NameMatch, null, cancellation);
        if (walk.Status == FileStatus.NoEntry) return TakeFree();
        if (walk.Status != FileStatus.Ok) return walk.Status;

        // Another spelling of its own name.
        var target = walk.Attributes;
        if (target.Inode == open.File && to == _from.Directory) return FileStatus.Ok;
        if (!replace) return FileStatus.Exists;

        if (!CaseFolding.AreEqual(name.Span, walk.Names[0].Span)) _longName = walk.Names[0];
        _birthTime = target.BirthTime;
        return await CheckReplacedAsync(target, cancellation);
    }

    private FileStatus TakeFree()
    {
        if (open.Type == InodeType.File && Table.Tunnel.TryTake(to, name, out var former)) (_longName, _birthTime) = former;
        return FileStatus.Ok;
    }

    private async ValueTask<FileStatus> CheckReplacedAsync(
        InodeAttributes target, CancellationToken cancellation)
    {
        if (target.Type == InodeType.Directory || (target.Dos & DosAttributes.ReadOnly) != 0)
            return FileStatus.AccessDenied;

        var yielded = await Table.YieldHandlesAsync(target.Inode, open, Pending, cancellation);
        if (yielded != FileStatus.Ok) return yielded;
        if (target.Inode != open.File && !Table.MayBeReplaced(target.Inode)) return FileStatus.AccessDenied;

        var (status, rights) = await OpenRights.GrantedAsync(open.Tree, target.Inode, to, open.Token, cancellation);
        if (status != FileStatus.Ok) return status;
        return (rights & AccessMask.Delete) != 0 ? FileStatus.Ok : FileStatus.AccessDenied;
    }
}
