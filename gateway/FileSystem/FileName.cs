namespace Gateway.FileSystem;

/// <summary>The rules for names: 1 to 255 bytes, any except '/' and NUL.</summary>
public static class FileName
{
    public static bool IsDot(ReadOnlySpan<byte> name) => name is [(byte)'.'];

    public static bool IsDotDot(ReadOnlySpan<byte> name) => name is [(byte)'.', (byte)'.'];

    /// <summary>Ok, or the reason why the name is invalid.</summary>
    public static FileStatus Check(ReadOnlySpan<byte> name)
    {
        if (name.Length > FileSystemLimits.NameBytesMax) return FileStatus.NameTooLong;
        return name.IsEmpty || name.IndexOfAny((byte)'/', (byte)0) >= 0 ? FileStatus.InvalidArgument : FileStatus.Ok;
    }
}
