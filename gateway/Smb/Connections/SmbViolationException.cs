namespace Gateway.Smb.Connections;

/// <summary>A protocol violation by the peer, which closes the connection. The message describes it.</summary>
internal sealed class SmbViolationException(string message) : Exception(message);
