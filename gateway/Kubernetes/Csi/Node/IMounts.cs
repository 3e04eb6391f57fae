namespace Gateway.Kubernetes.Csi.Node;

/// <summary>The mounts of a machine. All calls but <see cref="List"/> may block for as long as a server is away.</summary>
internal interface IMounts
{
    /// <summary>The NFS mounts.</summary>
    IReadOnlyList<MountEntry> List();

    /// <exception cref="MountException">It is not mounted.</exception>
    void Mount(NfsMount mount, string target);

    /// <exception cref="MountException">It is still mounted.</exception>
    void Unmount(string target);

    /// <exception cref="MountException">The server refuses.</exception>
    MountUsage Measure(string target);
}

/// <param name="Source">HOST:PATH.</param>
internal sealed record MountEntry(string Source, string Target, bool IsReadOnly);

internal sealed record MountUsage(long Bytes, long BytesFree, long BytesAvailable, long Files, long FilesFree);

internal sealed class MountException(int errno, string message) : IOException(message)
{
    public const int NoEntry = 2;
    public const int AccessDenied = 13;
    public const int NoDevice = 19;
    public const int Invalid = 22;
    public const int NoLocks = 37;

    public int Errno => errno;
}
