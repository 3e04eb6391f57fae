using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>A link was not opened, because one side refused the other.</summary>
/// <param name="reason">Why.</param>
/// <param name="detail">Further details, for display.</param>
public sealed class LinkRefusedException(LinkRefusal reason, string? detail = null)
    : Exception($"The link was refused. {Explain(reason, detail)}.")
{
    public LinkRefusal Reason { get; } = reason;

    /// <summary>The reason, what is wrong, and what to do about it. The same words on both sides of the link.</summary>
    public string Cause => $"{Reason}: {Explain(Reason, detail)}";

    private static string Explain(LinkRefusal reason, string? detail) => reason switch
    {
        LinkRefusal.Version => "the versions of gateway and node are incompatible; upgrade the older one",
        LinkRefusal.Cluster or LinkRefusal.Secret =>
            "gateway and node have different secrets; copy the secret file (--secret-file) from one to the other, and restart that one",
        LinkRefusal.OtherNode => $"this address belongs to node {detail}; correct the address in --nodes, or the node's --id",
        LinkRefusal.Unavailable =>
            $"the node cannot open its copy of the volume now{(detail is null ? "" : $", {detail}")}; retrying",
        LinkRefusal.NotEncrypted =>
            "the node accepts only TLS links; give the gateway certificates too (--tls-ca, --tls-cert, --tls-key)",
        LinkRefusal.Encrypted =>
            "the gateway uses TLS, but the node has no certificates; give the node certificates too (--tls-ca, --tls-cert, --tls-key)",
        LinkRefusal.Certificate =>
            $"the peer's certificate is not trusted, {detail ?? "no reason given"}; nasgate cluster renew issues new ones",
        LinkRefusal.Diverged =>
            "its copy has acknowledged changes that the volume lacks, and is kept as it is; see nasgate extract and nasgate recover",
        _ => "the peer gave no reason",
    };
}
