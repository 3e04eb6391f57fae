using System.CommandLine;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Hosting.Nodes;
using Gateway.Replication;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cli.Deployment;

/// <summary>The options by which <c>recover</c> finds the data directory, the secret, the control plane and the nodes.</summary>
internal sealed class RecoveryPlace(CommonSettings common)
{
    private readonly ControlSettings _control = new();
    private readonly NodeSettings _nodes = new();
    private readonly LinkSettings _links = new();

    public RecoveryFiles Files { get; } = new(common);

    public IEnumerable<Option> Options =>
        [.. _nodes.ElsewhereOptions, common.Data.Option, common.SecretFile.Option, .. _control.Options, .. _links.Options, common.Config];

    /// <summary>Null if the links are not encrypted.</summary>
    public LinkTls? OpenTls(ParseResult parse, SettingSources sources, ClusterSecret secret) => _links.Read(parse, sources) is { } files
        ? LinkCredentials.Open(files, LinkRole.Gateway, null, secret.Cluster, BootTimeProvider.Instance, NullLoggerFactory.Instance)
        : null;

    public IRecovery Open(ParseResult parse, SettingSources sources, string data, RecoveryRequest request, LinkTrust trust)
    {
        if (RemainingMachines.Find(data, request) is { } remaining) return new ClusterRecovery(remaining, BootTimeProvider.Instance);

        // In the settings of `up`, "nodes" is a number.
        var named = _nodes.ReadElsewhere(parse, LostSecret.FindOwnNodes(data).Any() ? SettingSources.Open(null, _ => null) : sources);
        var (control, time) = (new RecoveryControl(_control.Read(parse, sources), data), BootTimeProvider.Instance);
        return new RecoveryRun(data, control, new RemoteNodes(named, control.IsEtcd, trust, time), time);
    }
}
