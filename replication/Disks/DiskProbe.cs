namespace Gateway.Replication.Disks;

/// <summary>Tests whether the disk of a directory takes a durable write. It overwrites one block of a file that has no name.</summary>
/// <remarks>One thread at a time. A call blocks for as long as the disk hangs.</remarks>
public sealed class DiskProbe(string directory) : IDisposable
{
    private const string FileName = ".probe";

    private static readonly byte[] Block = new byte[4096];

    private LinuxDiskFile? _file;

    /// <summary>Returns the error; null if the disk works. A disk that is full works.</summary>
    public string? Write()
    {
        try
        {
            _file ??= Open();
            _file.Write(0, Block);
            _file.Sync();
            return null;
        }
        catch (DiskException error)
        {
            // A failed flush is not repeated: the next call takes a new file.
            Dispose();
            var cause = error.Message.Split(": ")[^1];
            return error.Fault == DiskFault.Failed ? cause : null;
        }
    }

    /// <summary>Closes the file. A later write opens another.</summary>
    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private LinuxDiskFile Open()
    {
        var path = Path.Join(directory, FileName);
        var handle = LinuxDisk.OpenHandle(path, Libc.ReadWrite | Libc.Create | Libc.CloseOnExec);

        // If this fails, the next probe uses the same file.
        _ = Libc.Unlink(path);
        return new LinuxDiskFile(handle, path, canHaveHoles: false);
    }
}
