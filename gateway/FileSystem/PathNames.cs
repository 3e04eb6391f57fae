using System.Text;

namespace Gateway.FileSystem;

/// <summary>Splits a path with slashes into its names. Empty names and "." are dropped.</summary>
internal static class PathNames
{
    public static string[] Of(string path) => [.. path.Split('/').Where(name => name is not ("" or "."))];

    /// <summary>The names in UTF-8.</summary>
    public static byte[][] Split(string path) => Array.ConvertAll(Of(path), Encoding.UTF8.GetBytes);
}
