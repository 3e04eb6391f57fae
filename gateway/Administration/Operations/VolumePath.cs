using System.Text;
using Gateway.FileSystem;

namespace Gateway.Administration.Operations;

/// <summary>Reads paths as they are entered in commands: <c>/files/a/b</c>, or <c>a/b</c> within the volume.</summary>
internal static class VolumePath
{
    /// <summary>Returns the volume that the path begins with, or null.</summary>
    public static string? VolumeOf(string path, Func<string, bool> isVolume)
    {
        if (!path.StartsWith('/')) return null;
        var first = path.Split('/', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault(name => name != ".");
        return first is not null && isVolume(first) ? first : null;
    }

    /// <summary>Splits a path from the root of a volume into its names.</summary>
    /// <exception cref="OperationException">One of them is . or ..</exception>
    public static ReadOnlyMemory<byte>[] Split(string path) => path.Split('/').Any(name => name is "." or "..")
        ? throw OperationException.Invalid("a path must not contain . or ..")
        : [.. PathNames.Split(path)];

    /// <summary>Returns the names from the volume's root down to the path; empty for the root itself.</summary>
    public static IReadOnlyList<byte[]> Of(string path, string volume)
    {
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(name => name != ".").ToList();
        if (path.StartsWith('/') && names.Count > 0 && names[0] == volume) names.RemoveAt(0);
        return [.. names.Select(Encoding.UTF8.GetBytes)];
    }
}
