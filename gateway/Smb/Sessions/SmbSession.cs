using System.Net;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;
using Gateway.Smb.Connections;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Sessions;

/// <summary>An established session, or one that is being set up (MS-SMB2 3.3.1.8).</summary>
/// <remarks>
/// Threading: any. User and keys are set once, before the session is <see cref="SmbSessionState.Valid"/>; channels and trees
/// are replaced, never changed.
/// </remarks>
internal sealed class SmbSession(ulong id, SmbConnection connection)
{
    private readonly Lock _gate = new();
    private volatile SmbSessionState _state;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private SmbChannel[] _channels = [];
    private Identity? _identity;

    public ulong Id { get; } = id;

    public SmbServer Server { get; } = connection.Server;

    /// <summary>The parameters of the connection on which it was set up. Bound connections have the same.</summary>
    public Negotiation Negotiation { get; } = connection.Negotiation;

    public Smb2Dialect Dialect => Negotiation.Dialect;

    public Guid ClientGuid => Negotiation.ClientGuid;

    public SmbSessionState State => _state;

    /// <summary>The authenticated user. Must not be read before logon.</summary>
    public AuthenticatedUser User => Volatile.Read(ref _identity)!.User;

    public string UserName => User.Name;

    /// <summary>The user's identity for access checks. Created at each logon, and when the rights of the user change.</summary>
    public SecurityToken Token => Volatile.Read(ref _identity)!.Token;

    /// <summary>An anonymous session, which may only list shares and use those for guests.</summary>
    public bool IsAnonymous => User.IsAnonymous;

    /// <summary>Its ticket has ended, and the client must authenticate again.</summary>
    public bool IsExpired => User.TicketEnd is { } end && end <= Server.Time.GetUtcNow();

    /// <summary>When the session was begun, as a timestamp of the clock.</summary>
    public long BeganTimestamp { get; } = connection.Server.Time.GetTimestamp();

    /// <summary>The address of the client that began it.</summary>
    public IPAddress ClientAddress { get; } = connection.Remote.Address;

    /// <summary>Every request must be signed or encrypted.</summary>
    public bool SigningRequired { get; internal set; }

    /// <summary>Every response is encrypted, and requests that are not are refused.</summary>
    public bool EncryptData { get; internal set; }

    /// <summary>
    /// The client negotiated AAPL in a CREATE. This enables whole-file copies, modes in ACLs, and renames of directories with open files.
    /// </summary>
    public bool IsApple { get; set; }

    /// <summary>Listings include the Finder's attributes, as negotiated in the AAPL context of a CREATE.</summary>
    public bool ReadsAppleAttributes { get; set; }

    /// <summary>Decrypts requests; null without encryption.</summary>
    public Smb2Cipher? Decryptor { get; private set; }

    /// <summary>Encrypts responses; null without encryption.</summary>
    public Smb2Cipher? Encryptor { get; private set; }

    /// <summary>Trees by id.</summary>
    public TreeTable Trees { get; } = new();

    public IReadOnlyList<SmbChannel> Channels => Volatile.Read(ref _channels);

    /// <summary>It has more than one connection.</summary>
    public bool HasFurtherChannels => Volatile.Read(ref _channels).Length > 1;

    /// <summary>The channel of a connection; null when the session is not bound to it.</summary>
    public SmbChannel? ChannelOf(SmbConnection connection)
    {
        foreach (var channel in Volatile.Read(ref _channels))
        {
            if (channel.Connection == connection) return channel;
        }

        return null;
    }

    // The members below belong to session setup, logoff and connection teardown.

    /// <summary>Session.SigningKey: of the connection it was set up on, and of those that are about to be bound.</summary>
    internal Smb2Signer? Signer { get; private set; }

    /// <summary>The user from whose logon the keys are derived.</summary>
    internal AuthenticatedUser? FirstUser { get; private set; }

    internal void Establish(AuthenticatedUser user, SecurityToken token, Smb2Keys keys)
    {
        Volatile.Write(ref _identity, new Identity(user, token));
        FirstUser = user;
        Signer = new Smb2Signer(Negotiation.SigningAlgorithm, keys.Signing);
        if (keys.Decryption is null || keys.Encryption is null) return;

        Decryptor = new Smb2Cipher(Negotiation.Cipher, keys.Decryption);
        Encryptor = new Smb2Cipher(Negotiation.Cipher, keys.Encryption);
    }

    internal bool IsOfUser(AuthenticatedUser user) => Volatile.Read(ref _identity) is { } identity && identity.User.IsSameAccount(user);

    /// <summary>Replaces the user after a reauthentication or a change of its rights; false if the session has ended.</summary>
    /// <param name="expected">If given, the result is also false unless the session still has this user.</param>
    internal bool TryReplaceUser(AuthenticatedUser user, SecurityToken token, AuthenticatedUser? expected = null)
    {
        lock (_gate)
        {
            if (_state != SmbSessionState.Valid || (expected is not null && !ReferenceEquals(expected, User))) return false;

            Volatile.Write(ref _identity, new Identity(user, token));
            return true;
        }
    }

    /// <summary>The session may be used; false when it has ended meanwhile.</summary>
    internal bool TryOpen()
    {
        lock (_gate)
        {
            if (_state == SmbSessionState.Ended) return false;

            _state = SmbSessionState.Valid;
            return true;
        }
    }

    /// <summary>Completes when nothing of the session is left: its opens are closed, or wait for their client.</summary>
    public Task Ended => _ended.Task;

    internal void CompleteEnd() => _ended.TrySetResult();

    /// <summary>True for the one caller that ends the session.</summary>
    internal bool TryEnd()
    {
        lock (_gate)
        {
            if (_state == SmbSessionState.Ended) return false;

            _state = SmbSessionState.Ended;
            return true;
        }
    }

    /// <summary>Adds the channel; false when there are too many, or the session has ended.</summary>
    internal bool TryAddChannel(SmbChannel channel, int channelsMax)
    {
        lock (_gate)
        {
            if (_state == SmbSessionState.Ended || _channels.Length >= channelsMax) return false;

            Volatile.Write(ref _channels, [.. _channels, channel]);
            return true;
        }
    }

    /// <summary>Removes the channel of a connection that has ended; true when it was the last.</summary>
    internal bool RemoveChannel(SmbConnection connection)
    {
        lock (_gate)
        {
            var left = Array.FindAll(_channels, channel => channel.Connection != connection);
            Volatile.Write(ref _channels, left);
            return left.Length == 0;
        }
    }

    /// <summary>Removes and returns all channels.</summary>
    internal IReadOnlyList<SmbChannel> ClearChannels()
    {
        lock (_gate)
        {
            var all = _channels;
            Volatile.Write(ref _channels, []);
            return all;
        }
    }

    private sealed record Identity(AuthenticatedUser User, SecurityToken Token);
}

/// <summary>The state of a session (MS-SMB2 3.3.1.8 State).</summary>
internal enum SmbSessionState
{
    /// <summary>The user is not authenticated yet.</summary>
    InProgress,
    Valid,

    /// <summary>Logged off, replaced, or its last connection has ended.</summary>
    Ended,
}
