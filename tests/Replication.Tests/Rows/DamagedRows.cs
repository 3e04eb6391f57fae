namespace Gateway.Replication.Tests.Rows;

/// <summary>Damages the files of rows.</summary>
internal static class DamagedRows
{
    /// <summary>Overwrites some bytes wherever the file has them, in place. The rows may be open.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, long usedBytes = 4 << 20)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var bytes = new byte[Math.Min(RandomAccess.GetLength(file), usedBytes)];
        RandomAccess.Read(file, bytes, 0);
        Assert.That(bytes.AsSpan().IndexOf(before), Is.Positive);

        // A transaction may copy a page between the read and the write, so the file is read again until it has no intact copy.
        do
        {
            for (var at = 0; bytes.AsSpan(at).IndexOf(before) is >= 0 and var found; at += found + 1) RandomAccess.Write(file, after, at + found);
            RandomAccess.Read(file, bytes, 0);
        }
        while (bytes.AsSpan().IndexOf(before) >= 0);
    }

    /// <summary>Fills the leaf pages that have the key with zeros.</summary>
    public static void ClearPagesOf(string directory, ReadOnlySpan<byte> key)
    {
        const int flagsAt = 10, leaf = 2;
        var path = Path.Join(directory, "data.mdb");
        var file = File.ReadAllBytes(path);
        for (var at = 0; at < file.Length; at += Environment.SystemPageSize)
        {
            var page = file.AsSpan(at, Environment.SystemPageSize);
            if ((page[flagsAt] & leaf) != 0 && page.IndexOf(key) >= 0) page.Clear();
        }

        File.WriteAllBytes(path, file);
    }

    public static void Flip(string path, int bit)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        Span<byte> one = stackalloc byte[1];
        RandomAccess.Read(file, one, bit / 8);
        one[0] ^= (byte)(1 << (bit % 8));
        RandomAccess.Write(file, one, bit / 8);
    }
}
