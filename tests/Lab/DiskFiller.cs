namespace Gateway.Lab;

/// <summary>A file that takes all the room of its file system.</summary>
internal static class DiskFiller
{
    private const long ReserveBytes = 1 << 20;

    /// <summary>Most of the room is allocated and not written; the rest is written until nothing fits.</summary>
    public static void Fill(string path)
    {
        var space = new DriveInfo(Path.GetDirectoryName(path)!).AvailableFreeSpace;
        using var file = Create(path, Math.Max(0, space - ReserveBytes));
        file.Seek(0, SeekOrigin.End);
        foreach (var step in new[] { 256 << 10, 4 << 10 })
        {
            var content = new byte[step];
            try
            {
                while (true) file.Write(content);
            }
            catch (IOException)
            {
                // Full for this size; a smaller one may still fit.
            }
        }
    }

    /// <summary>Takes all but so many bytes.</summary>
    public static void Leave(string path, long bytes) =>
        Create(path, Math.Max(0, new DriveInfo(Path.GetDirectoryName(path)!).AvailableFreeSpace - bytes)).Dispose();

    private static FileStream Create(string path, long bytes)
    {
        try
        {
            return new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                Share = FileShare.Delete,
                BufferSize = 0,
                PreallocationSize = bytes,
            });
        }
        catch (IOException) when (bytes > 0)
        {
            // Btrfs tells of more room than it gives.
            return Create(path, bytes / 2);
        }
    }
}
