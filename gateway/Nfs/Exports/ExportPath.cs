namespace Gateway.Nfs.Exports;

/// <summary>Paths of exports and of MNT requests, as lists of names.</summary>
internal static class ExportPath
{
    /// <summary>
    /// Splits at slashes. Repeated slashes count as one, and "." is skipped. False for NUL, and for "..", which would lead out of an
    /// exported directory.
    /// </summary>
    public static bool TrySplit(ReadOnlySpan<byte> path, out IReadOnlyList<byte[]> names)
    {
        names = Split(path);
        return !path.Contains((byte)0) && !names.Any(name => name.AsSpan().SequenceEqual(".."u8));
    }

    /// <summary>Splits at slashes as <see cref="TrySplit"/>, and leaves ".." to the caller.</summary>
    public static IReadOnlyList<byte[]> Split(ReadOnlySpan<byte> path)
    {
        var names = new List<byte[]>();
        foreach (var range in path.Split((byte)'/'))
        {
            var name = path[range];
            if (!name.IsEmpty && !name.SequenceEqual("."u8)) names.Add(name.ToArray());
        }

        return names;
    }

    /// <summary>The canonical spelling of all paths that <see cref="Split"/> treats as equal.</summary>
    public static string Normalize(string path) => "/" + string.Join('/', path.Split('/').Where(name => name is not ("" or ".")));

    public static bool IsPrefix(IReadOnlyList<byte[]> prefix, IReadOnlyList<byte[]> path)
    {
        if (prefix.Count > path.Count) return false;
        for (var i = 0; i < prefix.Count; i++)
        {
            if (!prefix[i].AsSpan().SequenceEqual(path[i])) return false;
        }

        return true;
    }
}
