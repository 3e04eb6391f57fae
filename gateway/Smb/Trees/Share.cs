using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Smb.Names;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Trees;

/// <summary>A directory of a volume, or the pipes, under a name that clients connect to (MS-SMB2 3.3.1.6).</summary>
internal sealed record Share
{
    /// <summary>A share of this name that has a directory for each user is also reached by the user's name.</summary>
    public const string HomesName = "homes";

    public required string Name { get; init; }

    public string Comment { get; init; } = "";

    public ShareType Type { get; init; } = ShareType.Disk;

    /// <summary>The volume; null for pipes.</summary>
    public FileTree? Files { get; init; }

    /// <summary>The names from the volume's root to the shared directory.</summary>
    public IReadOnlyList<byte[]> Directory { get; init; } = [];

    public bool IsReadOnly { get; init; }

    /// <summary>The most that clients without a password may do.</summary>
    public AccessLevel Guests { get; init; }

    /// <summary>Guests add files, and reach no others.</summary>
    public bool GuestsOnlyWrite { get; init; }

    /// <summary>Each user gets the subdirectory with their name.</summary>
    public bool IsPerUser { get; init; }

    /// <summary>The limit of each user's directory; 0 for none.</summary>
    public long UserQuotaBytes { get; init; }

    public bool IsHomes => IsPerUser && Name.Equals(HomesName, StringComparison.OrdinalIgnoreCase);

    /// <summary>Only encrypted requests are accepted.</summary>
    public bool EncryptData { get; init; }

    /// <summary>True when a WRITE may be acknowledged before it is durable. Otherwise every WRITE is written through.</summary>
    public bool IsWriteBack { get; init; }

    /// <summary>
    /// Clients that ask for it get persistent opens (MS-SMB2 3.3.1.6 IsCA). Every WRITE is then written through. So this is never set
    /// together with <see cref="IsWriteBack"/>.
    /// </summary>
    public bool IsContinuous { get; init; }

    /// <summary>Opens may have leases and oplocks.</summary>
    public bool IsCaching { get; init; } = true;

    /// <summary>Clients that ask get what macOS needs: the AAPL create context and what it changes.</summary>
    public bool IsApple { get; init; } = true;

    /// <summary>
    /// macOS may read and set permission bits (NFS_ACE). It then applies its umask to everything that it creates, instead of the inherited
    /// permissions.
    /// </summary>
    public bool HasAppleModes { get; init; }

    /// <summary>Users may traverse directories regardless of their Windows ACLs. Permission bits still apply.</summary>
    public bool BypassesTraversal { get; init; }

    /// <summary>macOS may offer the share for backups.</summary>
    public bool IsTimeMachine { get; init; } = true;

    /// <summary>Names that are shown as hidden.</summary>
    public HiddenNames Hidden { get; init; } = HiddenNames.None;

    /// <summary>Files have named streams. Otherwise clients of this share see only the main content.</summary>
    public bool HasStreams { get; init; } = true;

    /// <summary>The server follows symbolic links that stay within the share. Otherwise clients are told to do it themselves.</summary>
    public bool FollowsLinks { get; init; } = true;

    /// <summary>Listings leave out what the user may not read (MS-SMB2 3.3.1.6 DoAccessBasedDirectoryEnumeration).</summary>
    public bool IsAccessBased { get; init; }

    /// <summary>
    /// An ACL that a client sets with SE_DACL_AUTO_INHERITED keeps that flag. Otherwise it keeps the flag only together with
    /// SE_DACL_AUTO_INHERIT_REQ, as on Windows (MS-DTYP 2.5.3.4.2).
    /// </summary>
    public bool KeepsAutoInherited { get; init; }

    /// <summary>Clients that ask for the list of shares see this one.</summary>
    public bool IsListed => !Name.EndsWith('$');

    private ShareRules Rules => new(IsReadOnly, Guests, IsPerUser);

    /// <inheritdoc cref="ShareRules.Reach"/>
    public ShareReach ReachOf(SmbSession session) => Rules.Reach(
        session.IsAnonymous,
        IsPerUser && !session.IsAnonymous ? session.Server.Authenticator.Users.Lookup.FolderOf(session.User.Name) : null);

    /// <summary>Finds the shared directory, as it is now. It may be in a snapshot, but cannot be the list of snapshots.</summary>
    public async ValueTask<ServedRoot> FindRootAsync(CancellationToken cancellation)
    {
        var root = await RootWalk.FindAsync(Files!, Directory, cancellation);
        return root.Status == FileStatus.Ok && RootWalk.IsVirtual(root.Tree) ? root with { Status = FileStatus.NoEntry } : root;
    }

    /// <summary>The same for one user, whose own directory is created if the share has one for each.</summary>
    public async ValueTask<ServedRoot> FindRootAsync(SmbSession session, CancellationToken cancellation)
    {
        var root = await FindRootAsync(cancellation);
        if (!IsPerUser || root.Status != FileStatus.Ok) return root;

        var (user, users) = (session.User, session.Server.Authenticator.Users);
        if (ReachOf(session).Folder is not { } name || !await IsReadableAsync(root, user.ToCaller(), cancellation))
            return root with { Status = FileStatus.AccessDenied };

        var own = await new PersonalFolder(name, user.Uid, user.Gid, UserQuotaBytes).EnsureAsync(root, cancellation);
        if (own.Status == FileStatus.AccessDenied && user.IsOfDomain)
        {
            users.Tickets.Advice.Give(session.ClientAddress, LogonFailure.Disabled,
                $"the folder {UserName.ForLog(name)} in the share {Name} belongs to another account; rename it, or change its owner");
        }

        return own;
    }

    /// <summary>True if the user can do anything in it. So can one who may only drop files there.</summary>
    public async ValueTask<bool> AdmitsAsync(SecurityToken token, CancellationToken cancellation)
    {
        if (token.IsAnonymous && Rules.Reach(isGuest: true, null).Most == AccessLevel.None) return false;

        var root = await FindRootAsync(cancellation);
        if (root.Status != FileStatus.Ok) return false;
        if (IsPerUser) return await IsReadableAsync(root, token.Caller, cancellation);

        var access = await root.Tree.Security.AccessAsync(root.Inode, AccessRights.Read | AccessRights.Modify, token.Caller, cancellation);
        return access.Granted != AccessRights.None;
    }

    /// <summary>Who may list the directory of a share with one for each user gets one.</summary>
    public static async ValueTask<bool> IsReadableAsync(ServedRoot root, Caller caller, CancellationToken cancellation) =>
        (await root.Tree.Security.AccessAsync(root.Inode, AccessRights.Read, caller, cancellation)).Granted != AccessRights.None;
}
