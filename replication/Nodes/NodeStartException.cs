namespace Gateway.Replication.Nodes;

/// <summary>A node cannot start, for a reason that an administrator can understand and fix. One line.</summary>
public class NodeStartException(string message, Exception? inner = null) : Exception(message, inner);
