using Microsoft.Win32.SafeHandles;

namespace Gateway.Lab.Life.World;

/// <summary>The file in which a machine keeps the rows of its only volume, and what a disk can do to its pages.</summary>
internal sealed class RowFile(string data)
{
    private const int SectorBytes = 512;
    private const int KindAt = 10;
    private const int SlotsEndAt = 12;
    private const int TransactionAt = 144;

    private static readonly int PageBytes = Environment.SystemPageSize;

    public string Folder { get; } = Directory.GetDirectories(Path.Combine(data, "gateway", "rows")).Single();

    public long Length => new FileInfo(FilePath).Length;

    /// <summary>The number of the last flush.</summary>
    public long Transaction => TransactionOf(Read(2 * PageBytes));

    private string FilePath => Path.Combine(Folder, "data.mdb");

    public static long TransactionOf(byte[] file) => Math.Max(BitConverter.ToInt64(file, TransactionAt), BitConverter.ToInt64(file, PageBytes + TransactionAt));

    public byte[] Read() => Read((int)Length);

    /// <summary>
    /// Leaves what a power cut in the middle of a flush does: the heads from before it, and in each sector that it wrote the old bytes, the new
    /// ones or noise. Returns the number of those sectors.
    /// </summary>
    public int Tear(byte[] before, Random random)
    {
        var (after, torn) = (Read(), 0);
        Array.Resize(ref before, after.Length);
        using var file = Open();
        for (var at = 2 * PageBytes; at < after.Length; at += SectorBytes)
        {
            var old = before.AsSpan(at, SectorBytes);
            if (old.SequenceEqual(after.AsSpan(at, SectorBytes))) continue;
            var fate = random.Next(3);
            if (fate == 0) random.NextBytes(old);
            if (fate <= 1) RandomAccess.Write(file, old, at);
            torn++;
        }

        RandomAccess.Write(file, before.AsSpan(0, 2 * PageBytes), 0);
        RandomAccess.FlushToDisk(file);
        return torn;
    }

    /// <summary>Clears a bit in the count of each leaf that has it, which takes its last rows from it. Returns how many leaves that were.</summary>
    public int ShortenLeaves()
    {
        const int leaf = 2, bit = 8;
        var bytes = Read();
        var counts = Enumerable.Range(0, bytes.Length / PageBytes).Select(page => page * PageBytes).Where(page => bytes[page + KindAt] == leaf)
            .Select(page => page + SlotsEndAt).Where(at => (bytes[at] & bit) != 0).ToList();
        using var file = Open();
        foreach (var at in counts) RandomAccess.Write(file, [(byte)(bytes[at] ^ bit)], at);
        RandomAccess.FlushToDisk(file);
        return counts.Count;
    }

    private byte[] Read(int count)
    {
        using var file = Open();
        var bytes = new byte[count];
        RandomAccess.Read(file, bytes, 0);
        return bytes;
    }

    private SafeFileHandle Open() => File.OpenHandle(FilePath, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
}
