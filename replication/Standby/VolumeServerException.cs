namespace Gateway.Replication.Standby;

/// <summary>
/// This gateway cannot serve a volume, for a reason that an administrator can fix, such as a port in use. The message contains the
/// reason and what to do.
/// </summary>
public sealed class VolumeServerException(string message, Exception? inner = null) : Exception(message, inner);
