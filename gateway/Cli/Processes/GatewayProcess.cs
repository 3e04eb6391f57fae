using System.Net;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations;
using Gateway.Administration.Operations.Accounts;
using Gateway.Administration.Operations.Machines;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Domain;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Cluster.Reports;
using Gateway.Hosting;
using Gateway.Hosting.Logging;
using Gateway.Hosting.Nodes;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Identity.Users;
using Gateway.Kubernetes.Services;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Telemetry.Audit;
using Gateway.Telemetry.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

/// <summary><c>nasgate serve</c>, and the gateway half of <c>up</c>: takes over and serves volumes until told to stop.</summary>
/// <remarks>Parts start in the order in which they are added here, and stop in reverse order (ADR 32).</remarks>
internal sealed class GatewayProcess
{
    public const string LogCategory = "Gateway.Hosting.GatewayProcess";

    private readonly ProcessHost _host;
    private readonly GatewayOptions _options;
    private readonly GatewaySetup _setup;
    private readonly ClusterSecret _secret;
    private readonly Part<LinkTrust> _trust;
    private readonly TimeProvider _time;
    private readonly BackgroundLoops _loops;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private volatile RequestDelegate? _answerApi;

    private GatewayProcess(ProcessHost host, GatewayOptions options, GatewaySetup setup)
    {
        (_host, _options, _setup, _secret, _trust) = (host, options, setup, setup.Secret, setup.Trust);
        (_time, _loops, _loggers, _logger) = (options.Process.Time, host.Loops, host.Loggers, host.Logger);
    }

    public static async Task<int> RunAsync(GatewayOptions options, CancellationToken stop)
    {
        using var log = ProcessLog.Open(options.Process);
        using var host = new ProcessHost(LogCategory, log.Factory, options.Process.Time);
        var secret = ClusterSecret.FromKey(
            LostSecret.LoadUnlessLost(options.Process.SecretFile, LostSecret.FindGatewayData(options.Process.DataDirectory)));
        var tls = options.Certificates is { } files
            ? host.Add("link certificate", () => LinkCredentials.Open(
                files, LinkRole.Gateway, options.Id, secret.Cluster, BootTimeProvider.Instance, log.Factory))
            : null;
        var trust = host.Add("link trust", () => tls is null ? new LinkTrust(secret) : new LinkTrust(tls.Value));
        return await RunAsync(host, options, new GatewaySetup(secret, trust) { Nodes = () => [.. options.Nodes.Select(Address)] }, stop);
    }

    /// <summary>Adds the parts of a gateway after those that the host has, and runs it.</summary>
    /// <param name="options">The nodes in the options are ignored.</param>
    /// <param name="stop">Stops the process cleanly.</param>
    public static async Task<int> RunAsync(ProcessHost host, GatewayOptions options, GatewaySetup setup, CancellationToken stop)
    {
        var began = options.Process.Time.GetTimestamp();
        Log.Starting(host.Logger, "gateway", options.Process.DataDirectory, $"{options.Listen}:{options.NfsPort}");
        if (options.Memory.Bytes > Math.Max(MemoryPlan.LeastBytes, MemoryPlan.AvailableBytes))
            Log.TooMuchMemory(host.Logger, options.Memory.Bytes >> 20, MemoryPlan.AvailableBytes >> 20);
        var process = new GatewayProcess(host, options, setup);
        var early = process.AddEarlyParts();

        // An etcd that has answered once may be electing a leader at the next request.
        host.WaitsForControlPlane = options.UsesEtcd;
        var gateway = process.AddServers(early);
        var api = process.AddAdministration(early, gateway);
        process.AddService(gateway, api);
        try
        {
            return await host.RunAsync(stopping => process.AnnounceAsync(api.Value, began, stopping), stop);
        }
        catch (Exception error) when (error is VolumeLostException or ControlPlaneException)
        {
            throw new StartException(error.Message, error);
        }
    }

    // These ports open before anything is waited for. A gateway that waits for etcd is alive, and restarting it would not help.
    private EarlyParts AddEarlyParts()
    {
        var readiness = _options.Addresses.ReadyPort is { } port
            ? _host.Add("readiness port", _ => ReadinessEndpoint.ListenAsync(new IPEndPoint(_options.Listen, port), _time, _loggers))
            : null;
        var cluster = _setup.Control ?? _host.Add("control plane", () => ClusterControl.Open(
            _options.Control, _options.Process.DataDirectory, _secret.Cluster, _time, _loggers));
        var certificates = _host.Add("console certificates", () => new ConsoleCertificates(_options, _secret, _time, _logger));
        var admin = _host.Add("HTTP port", _ => AdminEndpoint.ListenAsync(
            _options.HttpPort, listen => TlsListening.IfAsked(listen, certificates.Value),
            http => _answerApi?.Invoke(http) ?? Problems.WriteAsync(http, new ApiException(503, ExplainWait())), _loggers));
        _host.AddStep("wait for control plane", stop => _host.Lifetime.WaitForAsync("the control plane", cluster.Value.WaitAsync(stop)));
        return new EarlyParts(readiness, cluster, certificates, admin);

        string ExplainWait() => "the gateway has not started yet" + (cluster.Value.Problem is { } problem
            ? $", it is waiting for the control plane to answer: {problem}{_setup.ControlAdvice()}"
            : "");
    }

    private Part<GatewayParts> AddServers(EarlyParts early)
    {
        var options = _host.Add("exports and shares", stop => SharingRecords.ApplyAsync(Control(), Advertised(_options), _logger, stop));
        var users = _host.Add("users", () => new UserDirectory(Control(), new UserSecrets(_secret), _time));
        _host.Add("user watch", () => new UserWatch(Control(), users.Value, _loops, _logger));
        var formats = _host.Add("formats", stop => ClusterFormats.StartAsync(
            _options.UsesEtcd ? Control() : null, _options.Name, _loops, _logger, _options.IsPod, stop));
        var domain = _host.Add("domain", () => new DomainParts(Control(), users.Value, formats.Value, _time));
        _host.AddStep("read domain", async stop => await users.Value.Domain.ReadAsync(stop));
        var settings = _host.Add("cluster settings", () => new AdministrationStore(Control(), _loops, _logger) { Formats = formats.Value });
        var machines = _host.Add("known machines", () => new KnownMachines(Control(), _loops, _logger)
        {
            Etcd = _setup.Etcd is { } etcd ? new EtcdSource(() => etcd.Value.Report, etcd.Value.ReportAsync) : EtcdSource.None,
        });
        var gateways = _host.Add("known gateways", () => new KnownGateways(Control(), _options.Name, _loops, _logger)
        {
            IsRemoved = name => _options.IsPod || machines.Value.IsRemoved(name),
        });
        var audit = _host.Add("audit trail", () => new AuditTrail(OpenAudit(_options), _options.Name, users.Value.Lookup, _time, _logger)
        {
            RecordsReads = () => settings.Value.Known.AuditsReads,
        });
        var server = _host.Add("file server", () => new FileServer(options.Value, _secret, users.Value, _time, _loggers)
        {
            Roots = new VolumeRoots(Control(), _options.RootOwner),
            Audit = audit.Value,
            Loops = _loops,
            Allows = formats.Value.Allows,
            TryRaiseFormatAsync = (need, stop) => formats.Value.TryRaiseAsync(Control(), need, stop),
            GroupNames = () => settings.Value.Known.Groups,
        });
        if (early.Readiness is { } readiness) _host.AddStep("readiness answers", () => readiness.Value.AnswerBy(server.Value.ServesAsync));
        var sharing = _host.Add("sharing watch", () => new SharingWatch(Control(), _options, server.Value, _loops, _logger));
        var claims = _host.Add("claim access", stop => ClaimAccess.StartAsync(Control(), server.Value, _loops, _logger, stop));
        var nfs4 = _host.Add("NFS version 4", stop => Nfs4Watch.StartAsync(Control(), server.Value, _loops, _logger, stop));
        _host.Add("personal folders", () => new PersonalFolderUpkeep(server.Value, users.Value, _loops, _logger));
        var addresses = _host.Add("service addresses", () => new ServiceAddresses(
            _options.Addresses, _options.Name, _options.Listen, new LinuxNetwork { Ports = server.Value.Ports }, server.Value.Find, _loops,
            _loggers.CreateLogger("Gateway.Addresses.ServiceAddresses")));
        _host.Add("address watch", stop => AddressWatch.StartAsync(
            Control(), addresses.Value, () => server.Value.Options.Listen, _loops, _logger, stop));
        var records = _host.Add("copy of the records", () => new RecordsKeeper(Control(), _secret, _options, _loops, _logger));
        var backups = _host.Add("backups", () => KeepBackups(Control(), server.Value));
        var reads = _host.Add("majority reads", stop => ReadsWatch.StartAsync(Control(), _loops, _logger, stop));
        var disks = _setup.DiskWatch ?? _host.Add("disk watch", WatchDisks);
        var volumes = _host.Add("volumes", () => new GatewayVolumes(
            options.Value, _setup.Nodes(), Control(), server.Value, addresses.Value, _trust.Value, _loops, _loggers)
        {
            FindOwnNode = _setup.FindOwnNode,
            IsReluctant = () => machines.Value.IsReluctant(_options.Name),
            FindDiskFault = () => disks.Value.OfData,
            ClusterReadsByMajority = () => reads.Value.IsByMajority,
            TryRaiseFormatAsync = (need, stop) => formats.Value.TryRaiseAsync(Control(), need, stop),
            Records = records.Value,
            Backups = backups.Value,
        });
        return _host.Add("gateway", () => new GatewayParts(
            _secret, Control(), users.Value, server.Value, volumes.Value, settings.Value, gateways.Value, audit.Value, _time)
        {
            Loops = _loops,
            Sharing = sharing.Value,
            Reads = reads.Value,
            Nfs4 = nfs4.Value,
            Machines = machines.Value,
            Domain = domain.Value,
            Records = records.Value,
            Backups = backups.Value,
            ClaimAccess = claims.Value,
            Disks = _setup.Disks(),
            DiskWatch = disks.Value,
            AuthorityEnds = _setup.AuthorityEnds(),
            Formats = formats.Value,
            Addresses = addresses.Value,
        });

        IControlPlane Control() => early.Cluster.Value.Plane;
    }

    private BackupKeeper KeepBackups(IControlPlane control, FileServer server)
    {
        var keeper = new BackupKeeper(new BackupSite(control, _secret, _options.Process.DataDirectory, _loops, _logger)
        {
            Memory = new BackupMemory(_options.Memory.BackupBytes),
        });
        server.ReopenBackup = keeper.Points.ReopenAsync;
        return keeper;
    }

    private DiskWatch WatchDisks()
    {
        var own = _setup.Disks();
        var watch = new DiskWatch(_options.Process.DataDirectory, () => own?.Nodes ?? [], _time, _logger) { IsAlone = _options.Id is null };
        return watch.Start();
    }

    private Part<ApiParts> AddAdministration(EarlyParts early, Part<GatewayParts> gateway)
    {
        _host.Add("domain upkeep", () => new DomainUpkeep(gateway.Value, _logger));
        _host.Add("account upkeep", () => new AccountUpkeep(gateway.Value, _logger));
        _host.Add("volume metrics", () => new VolumeMetrics(
            () => gateway.Value.Volumes.Lifecycles.Select(volume => volume.Lifecycle.Status), _time));
        _host.Add("certificate metrics", () => new CertificateMetrics(() => _trust.Value.Certificate, _time));
        if (_options.Process.MetricsPort is { } port)
            _host.Add("metrics port", _ => MetricsEndpoint.ListenAsync(new IPEndPoint(_options.Listen, port), _loggers));
        var operations = _host.Add("operations", () => new GatewayOperations(
            gateway.Value, _trust.Value, new NodeRegistry(gateway.Value.Control, _logger))
        {
            Invitations = new InvitationOperations(gateway.Value, _setup.Inviter),
        });
        var presence = _host.Add("discovery", () => new NetworkPresence(gateway.Value, _loggers));
        _host.AddStep("announced name", () => { operations.Value.Domain.Presence = presence.Value; });
        var api = _host.Add("API", () => new ApiParts(operations.Value, early.Certificates.Value, presence.Value, _loggers));

        // The port was opened early, but must close before the parts that answer its requests.
        _host.AddStep("HTTP requests", () =>
        {
            _answerApi = api.Value.Server.HandleAsync;
            early.Readiness?.Value.AnswerUpdatesBy(new UpdateReadiness(api.Value).IsCaughtUpAsync);
        }).StopsBy(_ => early.Admin.Value.DisposeAsync().AsTask());
        return api;
    }

    private void AddService(Part<GatewayParts> gateway, Part<ApiParts> api)
    {
        if (_options.Id is not null && !_setup.IsWarm)
            _host.AddStep("warm-up", stop => Rehearsal.RunAsync(gateway.Value.Options, _secret, gateway.Value.Users, _time, _logger, stop));
        _host.AddStep("check client ports", () => ClientPorts.Try(gateway.Value.Options, _logger));
        _setup.AddParts(gateway, api);
        _host.AddStep("HTTPS port", _ => api.Value.ListenAsync());
        if (_options.Id is { } id)
        {
            _host.Add("announcement", () => new GatewayAnnouncement(
                gateway.Value.Control, id, gateway.Value.Options.ReachedAt.ToString(), _loops, _logger, api.Value.SharedAddress,
                DiskEncryption.Covers(_options.Process.DataDirectory)));
            _host.Add("balancer", () => VolumeBalancer.Start(gateway.Value, _logger));
        }

        _host.Add("machine upkeep", () => new MachineUpkeep(
            _options.Name, gateway.Value.Control, gateway.Value.Machines, () => gateway.Value.Volumes.Lifecycles, _loops, _logger));
        if (_options.IsPod) _host.Add("service endpoints", () => ServiceEndpoints.Start(gateway.Value, _loggers));

        // Keep this last: volumes are handed over first, while all other parts still run.
        _host.AddStep("serve volumes", () => gateway.Value.Volumes.Start()).StopsBy(_ => gateway.Value.Volumes.StopAsync());
    }

    // A standby is usable without a volume, and may never get one.
    private async Task AnnounceAsync(ApiParts api, long began, CancellationToken stop)
    {
        var (gateway, firstStart) = (api.Gateway, api.Gateway.Volumes.FirstStart.WaitAsync(stop));
        if (_options.Id is null)
        {
            await _host.Lifetime.WaitForAsync("the nodes of a volume", firstStart);
        }
        else
        {
            await Console.Out.WriteLineAsync($"nasgate: ready, gateway {_options.Id} stands by", CancellationToken.None);
            _host.Lifetime.Ready();
        }

        if (await firstStart is { } failure) throw new StartException(failure.Message, failure);

        Log.Serving(_logger, (long)_time.GetElapsedTime(began).TotalMilliseconds);
        var password = _options.MakesFirstUser ? await FirstUser.TryMakeAsync(gateway.Users, _options.RootOwner, stop) : null;
        var told = password is null ? null : FirstPasswordNote.Deliver(password, gateway.Options);

        // Null if the volume has been lost again in the meantime.
        if (await ReadyNote.TryMakeAsync(gateway.Options, gateway.Server, gateway.Volumes, gateway.Users.Known, told) is { } note)
        {
            var console = ConsoleNote.Of(api, logsIn: password is not null && FirstPasswordNote.MayPrintSecrets);
            await Console.Out.WriteLineAsync($"{note}\n\n{console}", CancellationToken.None);
        }
    }

    // A single gateway advertises no address. It looks up its own when it is asked.
    private static GatewayOptions Advertised(GatewayOptions options) =>
        options is { Id: not null, Advertise: null, Listen.IsAny: true } ? options with { Advertise = OwnAddress.Of(options) } : options;

    // 1 GiB, or less on a small disk, which the nodes may share.
    private static AuditStore OpenAudit(GatewayOptions options) =>
        new(options.AuditDirectory, Math.Clamp(new DriveInfo(options.Process.DataDirectory).TotalSize / 50, 2 << 20, 1 << 30));

    private static NodeAddress Address(NodeEndPoint node) =>
        new(node.Id, node.EndPoint.Address.ToString(), node.EndPoint.Port) { Witness = node.Witness };

    private sealed record EarlyParts(
        Part<ReadinessEndpoint>? Readiness, Part<ClusterControl> Cluster, Part<ConsoleCertificates> Certificates,
        Part<AdminEndpoint> Admin);
}
