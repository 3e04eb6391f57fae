using Microsoft.Win32.SafeHandles;

namespace Gateway.Lab.Life.World;

/// <summary>Flips bits in the files of a machine.</summary>
internal static class BitRot
{
    private const int BlockBytes = 1 << 20;
    private const int PatternBytes = 24;

    private static readonly EnumerationOptions Everything = new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Flips a bit in any file below the directory, and says where. Most bytes of a large file are unused zeros, so it takes another.</summary>
    public static string FlipAny(string directory, Random random)
    {
        var paths = Directory.GetFiles(directory, "*", Everything).Where(path => new FileInfo(path).Length > 0).Order(StringComparer.Ordinal).ToArray();
        var path = paths[random.Next(paths.Length)];
        using var file = Open(path);
        var (place, candidates) = (0L, 0);
        foreach (var (start, block) in BlocksOf(file))
        {
            var from = random.Next(block.Length);
            var at = block.Span[from..].IndexOfAnyExcept((byte)0);
            if (at >= 0 && random.Next(++candidates) == 0) place = start + from + at;
        }

        var bit = random.Next(8);
        Flip(file, place, bit);
        return $"bit {bit} of byte {place} in {Path.GetRelativePath(directory, path)}";
    }

    /// <summary>Flips a bit wherever one of the contents begins below the directory, and returns how many that were.</summary>
    public static int FlipEach(string directory, IReadOnlyList<byte[]> contents)
    {
        var flipped = 0;
        foreach (var path in Directory.GetFiles(directory, "*", Everything).Where(MayHaveContent))
        {
            try
            {
                flipped += FlipEachIn(path, contents);
            }
            catch (FileNotFoundException)
            {
                // The machine runs, and has deleted it meanwhile.
            }
        }

        return flipped;
    }

    // The other files of a running machine may be locked.
    private static bool MayHaveContent(string path) =>
        (path.Contains("/volumes/", StringComparison.Ordinal) || path.Contains("/rows/", StringComparison.Ordinal))
        && !Path.GetFileName(path).Contains("lock", StringComparison.Ordinal);

    private static int FlipEachIn(string path, IReadOnlyList<byte[]> contents)
    {
        using var file = Open(path);
        var places = BlocksOf(file).SelectMany(one => contents.SelectMany(content => Find(one.Block, content)).Select(at => one.Start + at)).ToList();
        foreach (var place in places) Flip(file, place, bit: 4);
        return places.Count;
    }

    private static IEnumerable<int> Find(ReadOnlyMemory<byte> block, byte[] content)
    {
        for (var from = 0; block.Span[from..].IndexOf(content.AsSpan(0, PatternBytes)) is >= 0 and var at; from += at + PatternBytes)
            yield return from + at;
    }

    private static IEnumerable<(long Start, ReadOnlyMemory<byte> Block)> BlocksOf(SafeFileHandle file)
    {
        var block = new byte[BlockBytes];
        for (long start = 0; RandomAccess.Read(file, block, start) is > 0 and var read; start += read)
        {
            // Segments are allocated ahead, and filled from their beginning.
            if (start > 0 && !block.AsSpan(0, read).ContainsAnyExcept((byte)0)) yield break;
            yield return (start, block.AsMemory(0, read));
        }
    }

    private static SafeFileHandle Open(string path) => File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);

    private static void Flip(SafeFileHandle file, long place, int bit)
    {
        Span<byte> one = stackalloc byte[1];
        RandomAccess.Read(file, one, place);
        one[0] ^= (byte)(1 << bit);
        RandomAccess.Write(file, one, place);
        RandomAccess.FlushToDisk(file);
    }
}
