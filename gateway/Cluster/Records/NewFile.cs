using System.Text;

namespace Gateway.Cluster.Records;

/// <summary>Creates files atomically: complete, or not at all.</summary>
internal static class NewFile
{
    /// <summary>Writes the text to the disk. If that fails, no file is left, and it can be tried again.</summary>
    /// <exception cref="IOException">The file exists already, or the disk is full or broken.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not create the file.</exception>
    public static void Write(string path, string text, UnixFileMode mode) => Write(path, Encoding.UTF8.GetBytes(text), mode);

    /// <inheritdoc cref="Write(string, string, UnixFileMode)"/>
    public static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = mode,
            BufferSize = 0,
        };
        using var file = new FileStream(path, options);
        try
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }
        catch
        {
            File.Delete(path);
            throw;
        }
    }
}
