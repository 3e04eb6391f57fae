namespace Gateway.Replication.Quorum;

/// <summary>
/// Renews the owner lease and does nothing else, so the node responds at once, even during a flush (quorum-protocol.md §5.4). A node that
/// cannot renew the lease does not respond; the owner learns the reason from the reply to its next append.
/// </summary>
public sealed class RenewRequest : NodeRequest
{
    /// <inheritdoc cref="AppendRequest.LeaseCutMilliseconds"/>
    public required int LeaseCutMilliseconds { get; init; }
}

/// <summary>The lease is renewed. The header identifies the request and the copy, and says nothing about the log or the disk.</summary>
public sealed class RenewReply : NodeReply;
