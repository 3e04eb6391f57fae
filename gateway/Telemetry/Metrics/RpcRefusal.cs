namespace Gateway.Telemetry.Metrics;

/// <summary>Why an RPC call or connection was refused for its protection. Refused tickets count as failed logons instead.</summary>
internal enum RpcRefusal
{
    Malformed,

    /// <summary>Normal after a failover and at the end of a ticket: the client creates another context.</summary>
    UnknownContext,
    Altered,
    Replayed,

    /// <summary>The export needs another flavor, or TLS.</summary>
    TooWeak,
    Handshake,
}
