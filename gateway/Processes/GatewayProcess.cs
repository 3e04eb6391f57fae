using System.Net;
using Gateway.Addresses;
using Gateway.Admin;
using Gateway.Api;
using Gateway.Api.Access;
using Gateway.Api.Transport;
using Gateway.Audit;
using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Operations;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Sockets;
using Gateway.Telemetry;
using Gateway.Users;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Gateway.Processes;

/// <summary><c>nasgate serve</c>, and the gateway half of <c>up</c>: takes and serves volumes until told to stop.</summary>
internal static class GatewayProcess
{
    public static async Task<int> RunAsync(GatewayOptions options, CancellationToken stop)
    {
        using var log = ProcessLog.Open(options.Process);
        var secret = ClusterSecret.FromKey(SharedSecret.LoadOrCreate(options.Process.SecretFile));
        await using var tls = options.Certificates is { } files
            ? LinkCredentials.Open(files, LinkRole.Gateway, options.Id, secret.Cluster, BootTimeProvider.Instance, log.Factory)
            : null;
        var trust = tls is null ? new LinkTrust(secret) : new LinkTrust(tls);
        return await RunAsync(options, [.. options.Nodes.Select(Address)], secret, trust, log, stop);
    }

    /// <param name="options">The nodes in the options are ignored.</param>
    /// <param name="nodes">How the nodes are reached; empty if the control plane knows them.</param>
    /// <param name="trust">Checks the identity of the nodes.</param>
    /// <param name="stop">Ends the process in good order.</param>
    public static async Task<int> RunAsync(
        GatewayOptions options,
        IReadOnlyList<NodeAddress> nodes,
        ClusterSecret secret,
        LinkTrust trust,
        ProcessLog log,
        CancellationToken stop)
    {
        var time = options.Process.Time;
        var began = time.GetTimestamp();
        var logger = log.Factory.CreateLogger("Gateway.Hosting.GatewayProcess");
        Log.Starting(logger, "gateway", options.Process.DataDirectory, $"{options.Listen}:{options.NfsPort}");
        try
        {
            // Opened before anything is waited for. A gateway that waits for etcd is alive, and restarting it would not help.
            await using var readiness = options.Addresses.ReadyPort is { } port
                ? await ReadinessEndpoint.ListenAsync(new IPEndPoint(options.Listen, port), time, log.Factory)
                : null;
            using var cluster = ClusterControl.Open(
                options.Control, options.Process.DataDirectory, secret.Cluster, time, log.Factory);
            var answersFromStart = new AnswersFromStart(
                () => cluster.Problem is { } problem ? $"the control plane to answer: {problem}" : null);
            var certificates = new ConsoleCertificates(options, secret, time, logger);
            RequestDelegate answerApi = http => Problems.WriteAsync(http, new ApiException(503, answersFromStart.Excuse));
            await using var admin = await AdminEndpoint.ListenAsync(
                options.HttpPort, answersFromStart, log.Factory, listen => TlsListening.IfAsked(listen, certificates),
                http => answerApi(http));
            await cluster.WaitAsync(stop);
            var control = cluster.Plane;
            var configured = options;

            // A single gateway needs no address for others. It finds its own when it is asked.
            if (options.Id is not null && options.Advertise is null && options.Listen.IsAny)
                options = options with { Advertise = OwnAddress.Of(options) };
            options = await SharingRecords.ApplyAsync(control, options, logger, stop);
            var users = new UserDirectory(control, new UserSecrets(secret), time);
            await using var watch = new UserWatch(control, users, time, logger);
            await using var administration = new Administration(control, time, logger);
            await using var gateways = new KnownGateways(control, options.Name, time, logger);
            await using var audit = new AuditTrail(OpenAudit(options), options.Name, users.Known, time, logger)
            {
                RecordsReads = () => administration.Known.AuditsReads,
            };
            var roots = new VolumeRoots(control, options.RootOwner);
            await using var server = new FileServer(options, secret, users, time, log.Factory) { Roots = roots, Audit = audit };
            readiness?.AnswerBy(server.ServesAsync);
            await using var sharing = new SharingWatch(control, configured, server, time, logger);
            await using var addresses = new ServiceAddresses(
                options.Addresses,
                options.Name,
                options.Listen,
                new LinuxNetwork(),
                server.Find,
                time,
                log.Factory.CreateLogger("Gateway.Addresses.ServiceAddresses"));
            await using var volumes = new GatewayVolumes(
                options, nodes, control, server, addresses, trust, time, log.Factory);
            using var metrics = new VolumeMetrics(() => volumes.Lifecycles.Select(lifecycle => lifecycle.Lifecycle.Status), time);
            using var certificateMetrics = new CertificateMetrics(() => trust.Certificate, time);
            await using var metricsEndpoint = options.Process.MetricsPort is { } metricsPort
                ? await MetricsEndpoint.ListenAsync(new IPEndPoint(options.Listen, metricsPort), log.Factory)
                : null;
            var parts = new GatewayParts(secret, control, users, server, volumes, administration, gateways, audit, time);
            using var operations = new GatewayOperations(parts, trust, new NodeRegistry(control, logger));
            await using var api = new ApiParts(operations, certificates, log.Factory);
            answerApi = api.Server.HandleAsync;
            answersFromStart.Begin(api.Unversioned);

            // Disposed before the objects that answer its requests.
            await using var closesFirst = admin;
            if (options.Id is not null) await Rehearsal.RunAsync(options, secret, users, time, logger, stop);
            ClientPorts.Try(options, logger);
            await api.ListenAsync();
            await using var announcement = Announce(api, logger);
            volumes.Start();
            if (options.Id is not null) await Console.Out.WriteLineAsync($"nasgate: ready, gateway {options.Id} stands by");
            if (await volumes.FirstStart.WaitAsync(stop) is { } failure)
                throw new StartException(failure.Message, failure);

            Log.Serving(logger, (long)time.GetElapsedTime(began).TotalMilliseconds);
            var password = options.MakesFirstUser ? await FirstUser.TryMakeAsync(users, options.RootOwner, stop) : null;

            // Null if the volume has been lost again meanwhile.
            if (await ReadyNote.TryMakeAsync(options, server, volumes, users.Known, password) is { } note)
                await Console.Out.WriteLineAsync($"{note}\n\n{DescribeConsole(api, isFirstStart: password is not null)}");
            await Task.Delay(Timeout.Infinite, stop).ContinueWith(
                _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
            var stopping = time.GetTimestamp();
            Log.Stopping(logger);
            await volumes.StopAsync();
            Log.Stopped(logger, (long)time.GetElapsedTime(stopping).TotalMilliseconds);
            return ExitCode.Success;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The process was stopped before it served, for example while it waited for a majority of the nodes.
            return ExitCode.Success;
        }
        catch (Exception error) when (error is VolumeLostException or ControlPlaneException)
        {
            throw new StartException(error.Message, error);
        }
    }

    // A gibibyte, or less of a small disk: the nodes may be on the same one.
    private static AuditStore OpenAudit(GatewayOptions options) =>
        new(options.AuditDirectory, Math.Clamp(new DriveInfo(options.Process.DataDirectory).TotalSize / 50, 2 << 20, 1 << 30));

    private static GatewayAnnouncement? Announce(ApiParts api, ILogger logger)
    {
        var options = api.Gateway.Options;
        return options.Id is null
            ? null
            : new GatewayAnnouncement(
                api.Gateway.Control, options.Id, options.ReachedAt.ToString(), api.Gateway.Time, logger, api.SharedAddress);
    }

    private static string DescribeConsole(ApiParts api, bool isFirstStart)
    {
        var code = isFirstStart ? "#start=" + api.Logons.Links.Make(new Identity(IdentityKind.Machine, "start", Role.Administrator)) : "";
        var network = api.NetworkAddress is { } address
            ? $"\n  {address}/{code}\n  (its key has the SHA-256 {api.Certificates.Fingerprint})"
            : "";
        var how = isFirstStart
            ? "The link works once, for an hour"
            : $"{api.Gateway.Options.CommandOf("console")} prints a link that logs you on";
        return $"{DescribeRemoteUse(api)}Open the console in a browser. {how}:\n  {api.LocalAddress}/{code}{network}";
    }

    // A server has no browser, and the link on loopback leads nowhere from another computer.
    private static string DescribeRemoteUse(ApiParts api)
    {
        var options = api.Gateway.Options;
        if (api.NetworkAddress is not null) return "";

        var tunnel = "For a browser on another computer, run this there first: "
            + $"ssh -L {options.HttpPort}:127.0.0.1:{options.HttpPort} {Dns.GetHostName()}\n";
        return options.MayChooseNetwork && options.Https.Port != 0
            ? $"{tunnel}Or serve the network: {options.CommandOf("setting network on")} && {options.CommandOf("console")}\n"
            : tunnel;
    }

    private static NodeAddress Address(NodeEndPoint node) =>
        new(node.Id, node.EndPoint.Address.ToString(), node.EndPoint.Port) { Witness = node.Witness };
}
