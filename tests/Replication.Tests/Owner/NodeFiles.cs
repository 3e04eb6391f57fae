namespace Gateway.Replication.Tests.Owner;

/// <summary>Damages the files of a node.</summary>
internal static class NodeFiles
{
    /// <summary>Finds the bytes in the node's segments and changes the first of them on the disk.</summary>
    public static void FlipInside(string directory, ReadOnlySpan<byte> needle, string files = "*")
    {
        // A node that runs renames its other files at any time.
        foreach (var path in Directory.EnumerateFiles(directory, $"{files}.segment", SearchOption.AllDirectories))
        {
            var content = File.ReadAllBytes(path);

            // The seal of a journal sector may cut the bytes. Then their end is whole.
            var part = Math.Min(16, needle.Length);
            var at = content.AsSpan().IndexOf(needle[..part]);
            if (at < 0) at = content.AsSpan().IndexOf(needle[^part..]);
            if (at < 0) continue;
            using var file = new FileStream(path, FileMode.Open, FileAccess.Write);
            file.Position = at;
            file.WriteByte((byte)(content[at] ^ 0xFF));
            file.Flush(flushToDisk: true);
            return;
        }

        Assert.Fail("The bytes are in no file.");
    }
}
