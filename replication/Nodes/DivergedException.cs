namespace Gateway.Replication.Nodes;

/// <summary>The copy has committed entries that an owner lacks, and is kept as it is (quorum-protocol.md §9.6).</summary>
public sealed class DivergedException(string message) : NodeStartException(message);
