using System.Text;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Tables;

/// <summary>Paths as people read them.</summary>
internal static class InodePath
{
    /// <summary>Stands for the beginning of a path that is not known, or too long.</summary>
    private const string Unknown = "?";

    private const int LettersMax = 4096;

    /// <summary>From the root of the volume, by the youngest name of the inode. A stream has the path of its file.</summary>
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
