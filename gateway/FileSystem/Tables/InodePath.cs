using System.Text;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Tables;

/// <summary>Paths for display.</summary>
internal static class InodePath
{
    /// <summary>Replaces the beginning of a path that is unknown or too long.</summary>
    private const string Unknown = "?";

    private const int LettersMax = 4096;

    /// <summary>The path from the root of the volume, by the newest name of the inode. A stream has the path of its file.</summary>
    public static string Of(IRowReader rows, ulong number)
    {
        if (InodeRows.TryGet(rows, number, out var inode) && inode.IsStream) number = inode.StreamOf;

        var path = "";
        while (number != InodeId.RootInode)
        {
            if (path.Length > LettersMax || !NameRows.TryGetOwn(rows, number, out number, out var name)) return Unknown + path;
            path = $"/{Encoding.UTF8.GetString(name)}{path}";
        }

        return path.Length == 0 ? "/" : path;
    }

    public static bool IsWhole(string path) => !path.StartsWith(Unknown, StringComparison.Ordinal);

    public static string Join(string directory, ReadOnlySpan<byte> name) =>
        name.IsEmpty ? directory : $"{directory.AsSpan().TrimEnd('/')}/{Encoding.UTF8.GetString(name)}";
}
