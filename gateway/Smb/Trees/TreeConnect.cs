using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Trees;

/// <summary>A share that a session uses (MS-SMB2 3.3.1.9).</summary>
/// <remarks>Threading: any; what can change is volatile.</remarks>
internal sealed class TreeConnect(uint id, Share share, SmbSession session, InodeId root)
{
    private volatile bool _isDisconnected;
    private SecurityToken? _dropping;

    /// <summary>Unique within the session.</summary>
    public uint Id { get; } = id;

    public Share Share { get; } = share;

    public SmbSession Session { get; } = session;

    /// <summary>The volume of a file share. Must not be read for a pipe share.</summary>
    public FileTree Files => Share.Files ?? throw new InvalidOperationException("The share has no files.");

    /// <summary>The directory that is shared.</summary>
    public InodeId Root { get; } = root;

    /// <summary>The user of the session, with the privileges that the share gives.</summary>
    public SecurityToken Token =>
        IsWriteOnly ? Volatile.Read(ref _dropping) ?? LazyInitializer.EnsureInitialized(ref _dropping, UserToken.WithDropBox) : UserToken;

    /// <summary>The session is that of a guest who may only add files.</summary>
    public bool IsWriteOnly => Share.GuestsOnlyWrite && Session.IsAnonymous;

    /// <summary>The shared directory is in a snapshot. <see cref="Root"/> need not exist in <see cref="Files"/> then.</summary>
    public bool IsSnapshot { get; init; }

    public bool IsPipe => Share.Type == ShareType.Pipe;

    /// <summary>The most any open through this tree may be granted.</summary>
    public required AccessMask MaximalAccess { get; init; }

    /// <summary>Only encrypted requests are admitted.</summary>
    public bool EncryptData => Share.EncryptData;

    /// <summary>Opens may be persistent.</summary>
    public bool IsContinuous => Share.IsContinuous;

    /// <summary>No further requests are admitted.</summary>
    public bool IsDisconnected => _isDisconnected;

    private SecurityToken UserToken => Share.BypassesTraversal ? Session.Token.WithTraversalBypass() : Session.Token;

    internal void Disconnect() => _isDisconnected = true;
}
