namespace Gateway.Lab.Life.Clients;

/// <summary>
/// The shared drive as a program sees it: a call waits while nobody serves or space is short, and returns when its change is durable.
/// For one thread. Paths start at the root, and use <c>/</c>.
/// </summary>
/// <remarks>A call throws <see cref="OperationCanceledException"/> when it is told to stop, and <see cref="DriveException"/> on any other error.</remarks>
internal interface IDrive : IDisposable
{
    /// <summary>Writes up to 1 MiB. Creates the file if it does not exist, and never shortens it.</summary>
    void Write(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken stop);

    byte[] Read(string path, CancellationToken stop);

    void Rename(string from, string to, CancellationToken stop);

    void Remove(string path, CancellationToken stop);
}

/// <summary>An error that a program would see.</summary>
internal sealed class DriveException(string path, Enum status) : Exception($"{path}: {status}");
