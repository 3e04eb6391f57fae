using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Replication.Links;

namespace Gateway.Operations;

/// <summary>All administrative operations of a gateway.</summary>
internal sealed class GatewayOperations(GatewayParts gateway, LinkTrust trust, NodeRegistry nodes) : IDisposable
{
    public GatewayParts Gateway => gateway;

    public GatewayAnswers Answers { get; } =
        new(gateway.Secret, trust, gateway.Volumes, gateway.Server, gateway.Users, nodes, gateway.Time);

    public void Dispose() => Answers.Dispose();
}
