using System.Net;
using Gateway.Cluster.Records;
using Gateway.Network.Addresses;
using Gateway.Network.Discovery;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting;

/// <summary>Announces the cluster while this gateway owns its leading volume, and numbers its name if another device has it.</summary>
internal sealed class NetworkPresence : IAsyncDisposable
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConfirmationMax = TimeSpan.FromSeconds(5);

    private readonly GatewayParts _gateway;
    private readonly Guid _id;
    private readonly Announcer _announcer;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;
    private Task<bool>? _confirmation;
    private string? _reportedName;

    public NetworkPresence(GatewayParts gateway, ILoggerFactory loggers)
    {
        (_gateway, _logger) = (gateway, loggers.CreateLogger<Announcer>());
        _id = WsdDevice.UuidOf(gateway.Secret.DeriveKey("nasgate discovery"));
        Name = new KnownName(gateway.Control, gateway.Loops, _logger);
        _announcer = new Announcer(gateway.Time, loggers);
        _loop = new BackgroundLoop("announce the server in the network", gateway.Loops, _logger);
        _loop.Start(LookEvery, FollowAsync, Timeout.InfiniteTimeSpan);
    }

    public KnownName Name { get; }

    /// <summary>The name with <c>.local</c>; null if it is not announced.</summary>
    public string? LocalName => IsOn(Name.Record) ? $"{Name.Record.NameInUse()}.local" : null;

    /// <summary>The names and addresses for the certificate of the console. Any thread.</summary>
    public (IEnumerable<string> Names, IEnumerable<IPAddress> Addresses) ListNames()
    {
        // Avahi announces the name of the host.
        string[] names = [$"{Name.Record.NameInUse()}.local", $"{Dns.GetHostName().Split('.')[0]}.local"];
        try
        {
            return (names, NetworkOffer.ListAddresses(_gateway, HostAddresses.List()));
        }
        catch (IOException)
        {
            // A process without netlink knows only the address that it was given.
            return (names, NetworkOffer.ListAddresses(_gateway, []).Append(_gateway.Options.Listen));
        }
    }

    /// <summary>The names by which clients may mount: those in the domain, the announced one, and those of this gateway.</summary>
    public IEnumerable<string> ListMountNames() =>
    [
        .. _gateway.Server.NamesInDomain, $"{Name.Record.NameInUse()}.local", Dns.GetHostName(), _gateway.Options.ReachedAt.Host,
    ];

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        await _announcer.DisposeAsync();
        await Name.DisposeAsync();
    }

    private bool IsOn(DiscoveryRecord record) => record.On && _gateway.Options is { MayAnnounce: true } options
        && !IPAddress.IsLoopback(options.Listen);

    private async Task FollowAsync(CancellationToken stop)
    {
        var record = Name.Record;
        var leader = IsOn(record) ? NetworkOffer.FindLeadingVolume(_gateway) : null;
        var leads = leader is not null && await OwnsAsync(leader, stop);
        _announcer.Follow(leads ? NetworkOffer.Of(_gateway, _id, record.NameInUse(), leader!) : null);
        if (leads && _announcer.LostName == record.NameInUse()) await RenameAsync(record, stop);
    }

    // A gateway that is cut off from the nodes does not learn of its successor, and would keep the name from it.
    private async Task<bool> OwnsAsync(string volume, CancellationToken stop)
    {
        if (_gateway.Server.Find(volume) is null) return false;
        if (_gateway.Options.Id is null) return true;

        // One at a time, because they would pile up while the volume hangs. A late result is not used.
        if (_confirmation is { IsCompleted: false }) return false;

        _confirmation = _gateway.Server.ServesAsync(volume, stop);
        try
        {
            return await _confirmation.WaitAsync(ConfirmationMax, _gateway.Time, stop);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private async Task RenameAsync(DiscoveryRecord lost, CancellationToken stop)
    {
        try
        {
            if (lost.Number < DiscoveryRecord.NumberMax)
            {
                var next = await Name.ChangeAsync(now => now == lost ? now with { Number = now.Number + 1 } : now, stop);
                Network.Discovery.Log.Renamed(_logger, lost.NameInUse(), next.NameInUse());
                return;
            }
        }
        catch (ControlPlaneException)
        {
            // The watch reports that. The next look tries again.
        }

        if (_reportedName != lost.NameInUse()) Network.Discovery.Log.NameTaken(_logger, _reportedName = lost.NameInUse());
    }
}
