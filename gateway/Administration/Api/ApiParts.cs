using System.Net;
using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Files;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations;
using Gateway.Cluster.Reports;
using Gateway.Hosting;
using Gateway.Hosting.Monitoring;
using Gateway.Hosting.Serving;
using Gateway.Network.Sockets;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Api;

/// <summary>Composes the API of a gateway.</summary>
internal sealed class ApiParts : IAsyncDisposable
{
    private readonly SemaphoreSlim _moving = new(1);
    private readonly ILoggerFactory _loggers;
    private readonly NfsCertificates _nfs;
    private readonly OwnerWatch _owners;
    private HttpsEndpoint? _https;

    public ApiParts(GatewayOperations operations, ConsoleCertificates certificates, NetworkPresence presence, ILoggerFactory loggers)
    {
        var gateway = operations.Gateway;
        (Operations, Certificates, _loggers) = (operations, certificates, loggers);
        _nfs = new NfsCertificates(gateway.Options.NfsTls, gateway.Secret, gateway.Time, loggers.CreateLogger<NfsCertificates>())
        {
            Names = presence.ListMountNames,
        };
        gateway.Server.TlsIdentities = _nfs.Choose;
        Logons = new Logons(gateway, new PasswordLogon(gateway, operations.Accounts));
        Peers = new Peers(gateway);
        Selections = new Selections(gateway.Time);
        _owners = new OwnerWatch(gateway, Logons.Tokens, loggers.CreateLogger<OwnerWatch>());
        Monitor = new GatewayMonitor(gateway, ListCertificates, () => _owners.Silent, loggers.CreateLogger<GatewayMonitor>());
        Presence = presence;
        certificates.Names = () =>
        {
            var (names, addresses) = presence.ListNames();
            return new ConsoleNames(names, addresses);
        };
        Server = new ApiServer(this, loggers.CreateLogger<ApiServer>());
    }

    public GatewayOperations Operations { get; }

    public GatewayParts Gateway => Operations.Gateway;

    public ConsoleCertificates Certificates { get; }

    public NetworkPresence Presence { get; }

    public Logons Logons { get; }

    public Peers Peers { get; }

    public Selections Selections { get; }

    public GatewayMonitor Monitor { get; }

    public ApiServer Server { get; }

    public RequestLimits Limits { get; } = new();

    /// <summary>Where browsers on this machine find the console.</summary>
    public string LocalAddress => $"http://{IPAddress.Loopback}:{Gateway.Options.HttpPort}";

    /// <summary>Where other machines find it; null without HTTPS.</summary>
    public string? NetworkAddress { get; private set; }

    /// <summary>Where other gateways find it. Those of a cluster on loopback are on this machine.</summary>
    public string? SharedAddress => IPAddress.IsLoopback(Gateway.Options.Listen) ? LocalAddress : NetworkAddress;

    public IEnumerable<CertificateReport> ListCertificates() =>
        [.. Operations.Status.ListCertificates(), .. Certificates.ListGiven(), .. _nfs.ListGiven(Gateway.Options.Name)];

    /// <summary>Opens HTTPS if the gateway listens beyond loopback.</summary>
    /// <exception cref="StartException">The configured port cannot be used.</exception>
    public async Task ListenAsync()
    {
        var options = Gateway.Options;
        if (IPAddress.IsLoopback(options.Listen) || options.Https.Port == 0) return;

        _https = await HttpsEndpoint.ListenAsync(options, Certificates, Server.HandleAsync, _loggers);
        var host = options.Listen.IsAny ? (options.Advertise ?? OwnAddress.Of(options)).Host : options.Listen.ToString();
        NetworkAddress = $"https://{new HostPort(host, _https.Port)}";
    }

    /// <summary>Opens all ports to the network, or closes them. The choice survives a restart.</summary>
    /// <exception cref="StartException">A port cannot be used.</exception>
    public async Task ServeNetworkAsync(bool serves)
    {
        await _moving.WaitAsync();
        try
        {
            if (Gateway.Options.Listen.Equals(NetworkChoice.AddressOf(serves))) return;

            await Gateway.Server.MoveAsync(NetworkChoice.AddressOf(serves));
            Gateway.Volumes.Places.Options = Gateway.Options;
            NetworkChoice.Write(Gateway.Options.Process.DataDirectory, serves);
            if (_https is not null) await _https.DisposeAsync();
            (_https, NetworkAddress) = (null, null);
            await ListenAsync();
        }
        finally
        {
            _moving.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_https is not null) await _https.DisposeAsync();
        await Monitor.DisposeAsync();
        await _owners.DisposeAsync();
        Peers.Dispose();
        _moving.Dispose();
    }
}
