using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Replication.Links;
using Gateway.Settings;
using Gateway.Smb;
using Gateway.Smb.Authentication;
using Gateway.Smb.Connections;
using Gateway.Smb.Names;
using Gateway.Smb.Trees;
using Gateway.Telemetry.Audit;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>The SMB server of a gateway and the port it listens on.</summary>
/// <remarks>The caller changes volumes and shares one at a time.</remarks>
internal sealed class SmbPresence : IAsyncDisposable
{
    private readonly SmbConnectionHandler _connections;
    private ClientPort _endpoint;

    private readonly Dictionary<string, FileTree> _volumes;
    private readonly UserDirectory _users;
    private IReadOnlyList<ShareOptions> _shares;
    private IReadOnlySet<string> _stopped;

    private SmbPresence(
        SmbServer server,
        SmbConnectionHandler connections,
        ClientPort endpoint,
        (string Volume, FileTree Tree) first,
        GatewayOptions options,
        UserDirectory users)
    {
        (Server, _connections, _endpoint, _users) = (server, connections, endpoint, users);
        (_shares, _stopped) = (options.Smb.Shares, options.StoppedVolumes);
        _volumes = new Dictionary<string, FileTree> { [first.Volume] = first.Tree };
        users.RightsChanged += server.ReviewUsers;
    }

    public SmbServer Server { get; }

    public IPEndPoint Address => _endpoint.Address;

    public int OpenConnections => _connections.OpenConnections;

    /// <summary>Starts with the first volume, which is there before clients can connect. Returns null if SMB is turned off.</summary>
    /// <exception cref="StartException">The chosen port, or all ports that were tried, are in use or not allowed.</exception>
    public static SmbPresence? Start(
        GatewayOptions options,
        string volume,
        FileTree tree,
        ClusterSecret secret,
        UserDirectory users,
        TransferMemory memory,
        GatewayMetrics metrics,
        TimeProvider time,
        ILoggerFactory loggers,
        AuditTrail? audit = null)
    {
        if (options.Smb.Port == 0) return null;

        var authenticator = new Authenticator(users, Dns.GetHostName(), metrics, time, loggers.CreateLogger<Authenticator>())
        {
            Audit = audit,
            AdmitsGuests = AdmitsGuests(options.Smb.Shares),
        };
        var server = new SmbServer(
            OptionsOf(options.Smb, secret, authenticator),
            new ShareTable([]),
            authenticator,
            users.SidsOf(options.SidAuthority ?? secret.Cluster),
            memory,
            metrics,
            time,
            loggers.CreateLogger<SmbServer>());
        server.OpenVolume(tree, SharesOf(options.Smb.Shares, options.StoppedVolumes, volume, tree));
        if (options.Smb.OffersTestControls) Log.OffersTestControls(loggers.CreateLogger<SmbPresence>());
        server.ListenAddress = options.Listen;
        var connections = new SmbConnectionHandler(server);
        try
        {
            var endpoint = Listen(options, connections, loggers);
            return new SmbPresence(server, connections, endpoint, (volume, tree), options, users);
        }
        catch
        {
            connections.Dispose();
            throw;
        }
    }

    /// <summary>Adds the shares of another volume.</summary>
    public void Open(string volume, FileTree tree)
    {
        _volumes.Add(volume, tree);
        Server.OpenVolume(tree, SharesOf(_shares, _stopped, volume, tree));
    }

    /// <summary>Counts the sessions that are connected to a share of the volume.</summary>
    public int CountUsersOf(FileTree tree) => Server.Sessions.All.Count(session => session.Trees.HasAny(tree));

    /// <summary>Removes the shares of a volume that this gateway has lost or gives up. No more requests for it are answered.</summary>
    public ValueTask CloseAsync(string volume, FileTree tree)
    {
        _volumes.Remove(volume);
        return Server.EndVolumeAsync(tree);
    }

    /// <summary>
    /// Replaces the shares. Clients are disconnected from shares that were removed or changed. Other clients notice nothing.
    /// </summary>
    public ValueTask ShareAsync(IReadOnlyList<ShareOptions> shares) => ReplaceAsync(shares, _stopped);

    /// <inheritdoc cref="FileServer.SetStoppedAsync"/>
    public ValueTask SetStoppedAsync(IReadOnlySet<string> volumes) => ReplaceAsync(_shares, volumes);

    /// <summary>Listens on another address. Connections end, and their clients connect again.</summary>
    /// <exception cref="StartException">The port cannot be used there.</exception>
    public async Task MoveAsync(GatewayOptions options, ILoggerFactory loggers)
    {
        await _endpoint.DisposeAsync();
        Server.ListenAddress = options.Listen;
        _endpoint = Listen(options, _connections, loggers);
    }

    /// <inheritdoc cref="ClientPort.DrainAsync"/>
    public Task DrainAsync(CancellationToken deadline) => _endpoint.DrainAsync(deadline);

    /// <inheritdoc cref="ClientPort.CloseDrained"/>
    public void CloseDrained() => _endpoint.CloseDrained();

    public async ValueTask DisposeAsync()
    {
        _users.RightsChanged -= Server.ReviewUsers;
        await _endpoint.DisposeAsync();
        _connections.Dispose();
    }

    private ValueTask ReplaceAsync(IReadOnlyList<ShareOptions> shares, IReadOnlySet<string> stopped)
    {
        var before = _volumes.Keys.Except(_stopped).SelectMany(volume => OptionsOf(_shares, volume)).ToList();
        var after = _volumes.Keys.Except(stopped).SelectMany(volume => OptionsOf(shares, volume)).ToList();
        var ended = before.Where(share => !after.Exists(share.GivesTheSameAs)).Select(share => share.Name);
        (_shares, _stopped) = (shares, stopped);
        Server.OffersPersistent = shares.Any(share => share.Continuous);
        Server.Authenticator.AdmitsGuests = AdmitsGuests(shares);
        return Server.ReplaceSharesAsync(
            [.. _volumes.SelectMany(volume => SharesOf(shares, stopped, volume.Key, volume.Value))],
            ended.ToHashSet(StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>The shares of a volume; none without SMB.</summary>
    public static List<ShareOptions> OfferedIn(SmbOptions smb, string volume) => smb.Port == 0 ? [] : OptionsOf(smb.Shares, volume);

    private static bool AdmitsGuests(IReadOnlyList<ShareOptions> shares) => shares.Any(share => share.GuestAccess() != 0);

    private static ClientPort Listen(GatewayOptions options, SmbConnectionHandler connections, ILoggerFactory loggers)
    {
        if (options.IsRehearsal) return ListenAt(0);
        if (options.Smb.Port is { } asked) return ListenAt(asked);

        try
        {
            return ListenAt(SmbOptions.StandardPort);
        }
        catch (StartException)
        {
            // The port is in use or not allowed. Clients can be configured to use another one.
        }

        try
        {
            return ListenAt(SmbOptions.SparePort);
        }
        catch (StartException error)
        {
            throw new StartException(
                $"{error.Message}. Port {SmbOptions.StandardPort} cannot be used either; --smb-port none disables SMB", error);
        }

        ClientPort ListenAt(int port) =>
            ClientPort.Listen(PortUse.Smb, new IPEndPoint(options.Listen, port), connections.ServeAsync, loggers);
    }

    private static SmbServerOptions OptionsOf(SmbOptions options, ClusterSecret secret, Authenticator authenticator) => new()
    {
        // All gateways of a cluster use the same id, so that a client that reconnects to another gateway finds the same server.
        ServerGuid = new Guid(secret.DeriveKey("nasgate smb server").AsSpan(0, 16)),
        ServerName = authenticator.NetBiosName,
        SigningRequired = options.SigningRequired,
        Encryption = options.Encryption,
        OffersChannels = options.OffersChannels,
        AllowsAnonymousList = options.AllowsAnonymousList,
        OffersTestControls = options.OffersTestControls,
        OffersPersistent = options.Shares.Any(share => share.Continuous),
    };

    /// <summary>Returns the shares of a volume. A volume gets a default share only if there are shares, and all are defaults.</summary>
    public static List<ShareOptions> OptionsOf(IReadOnlyList<ShareOptions> shares, string volume)
    {
        var own = shares.Where(share => share.Volume == volume).ToList();
        if (own.Count == 0 && shares.Count > 0 && shares.All(share => share.IsDefault())) own.Add(ShareOptions.Default(volume));
        return own;
    }

    private static IReadOnlyList<Share> SharesOf(
        IReadOnlyList<ShareOptions> shares, IReadOnlySet<string> stopped, string volume, FileTree tree) =>
        stopped.Contains(volume) ? [] : [.. OptionsOf(shares, volume).Select(share => ShareOf(share, tree))];

    private static Share ShareOf(ShareOptions options, FileTree tree) => new()
    {
        Name = options.Name,
        Comment = options.Comment,
        Files = tree,
        Directory = PathNames.Split(options.Directory),
        IsReadOnly = options.ReadOnly || tree.IsCopy,
        EncryptData = options.Encrypt,
        IsWriteBack = options.WriteBack,
        IsContinuous = options.Continuous && !tree.IsCopy,
        Hidden = new HiddenNames(options.Hide),
        HasStreams = options.Streams,
        FollowsLinks = options.FollowLinks,
        IsAccessBased = options.AccessBased,
        KeepsAutoInherited = options.KeepInherited,
        BypassesTraversal = options.BypassTraverse,
        HasAppleModes = options.MacModes,
        IsApple = options.MacOS,
        IsTimeMachine = options.TimeMachine,
        Guests = options.GuestWriteOnly && tree.IsCopy ? default : options.GuestAccess(),
        GuestsOnlyWrite = options.GuestWriteOnly,
        IsPerUser = options.PerUser,
        UserQuotaBytes = options.UserQuota,
    };
}
