using System.Buffers.Binary;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Control.Etcd;

/// <summary>Reads the database of a stopped member, <c>member/snap/db</c>, so that an etcd of the wrong version never opens it.</summary>
/// <remarks>
/// The file is a B+tree of bbolt, in the byte order of the machine. A page begins with its id (8 bytes), flags (2), number of elements
/// (2) and number of further pages (4).
/// </remarks>
public sealed class EtcdFile
{
    private const int HeaderBytes = 16;
    private const int ElementBytes = 16;
    private const int BranchPage = 1;
    private const int LeafPage = 2;
    private const uint Magic = 0xED0CDAED;
    private const int MetaBytes = 64;
    private const int DepthMax = 16;
    private const int PageRunBytesMax = 64 << 20;

    private readonly SafeFileHandle _file;
    private readonly HashSet<long> _visited = [];
    private int _pageBytes = 4096;

    private EtcdFile(SafeFileHandle file) => _file = file;

    /// <summary>The version of the cluster, as the member last stored it; null if it never has.</summary>
    /// <exception cref="ControlPlaneException">The file cannot be read, or is damaged.</exception>
    public static Version? ReadClusterVersion(string path)
    {
        try
        {
            using var file = File.OpenHandle(path);
            var entries = new EtcdFile(file).WalkBucket("cluster") ?? [];
            var stored = entries.FirstOrDefault(entry => entry.Key.Span.SequenceEqual("clusterVersion"u8)).Value;
            return Version.TryParse(stored.Span, out var version) ? version : null;
        }
        catch (Exception error) when (error is InvalidDataException or ArgumentException or OverflowException)
        {
            throw new ControlPlaneException($"{path} is damaged: {error.Message}", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ControlPlaneException($"{path} cannot be read: {error.Message}", error);
        }
    }

    private static int Int32At(ReadOnlyMemory<byte> bytes, int at) => BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[at..]);

    private static long Int64At(ReadOnlyMemory<byte> bytes, int at) => BinaryPrimitives.ReadInt64LittleEndian(bytes.Span[at..]);

    // Magic, version, page size, flags (4 bytes each); root page, sequence, free list, end, transaction, FNV-1a of all before (8 each).
    private static bool IsValidMeta(ReadOnlyMemory<byte> meta)
    {
        var hash = 14695981039346656037;
        foreach (var value in meta.Span[..56]) hash = unchecked((hash ^ value) * 1099511628211);
        return BinaryPrimitives.ReadUInt32LittleEndian(meta.Span) == Magic
            && BinaryPrimitives.ReadUInt64LittleEndian(meta.Span[56..]) == hash;
    }

    // A bucket is its root page and a sequence number. A small one has no page, and follows in place.
    private IEnumerable<(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)>? WalkBucket(string name)
    {
        var bucket = Walk(ReadPage(FindRootPage()), 0).FirstOrDefault(entry => Ascii.Equals(entry.Key.Span, name)).Value;
        return bucket.IsEmpty ? null : Walk(Int64At(bucket, 0) is not 0 and var page ? ReadPage(page) : bucket[16..], 0);
    }

    // The first two pages are written in turn. The valid one with the later transaction counts.
    private long FindRootPage()
    {
        var first = ReadAt(HeaderBytes, MetaBytes);
        if (IsValidMeta(first)) _pageBytes = Int32At(first, 8);
        var valid = new[] { first, ReadAt(_pageBytes + HeaderBytes, MetaBytes) }.Where(IsValidMeta).ToList();
        return valid.Count > 0
            ? Int64At(valid.MaxBy(meta => Int64At(meta, 48)), 16)
            : throw new InvalidDataException("it has no valid header");
    }

    // A branch element: offset and length of a key (4 bytes each), page (8).
    // A leaf element: flags, offset, lengths of key and value (4 each).
    private IEnumerable<(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)> Walk(ReadOnlyMemory<byte> page, int depth)
    {
        var (flags, count) = (Int32At(page, 8) & 0xffff, Int32At(page, 8) >>> 16);
        if (flags is not (BranchPage or LeafPage) || depth > DepthMax) throw new InvalidDataException("a page is not part of a tree");

        for (var index = 0; index < count; index++)
        {
            var element = page[(HeaderBytes + index * ElementBytes)..];
            if (flags == BranchPage)
            {
                foreach (var entry in Walk(ReadPage(Int64At(element, 8)), depth + 1)) yield return entry;
            }
            else
            {
                var (offset, keyBytes) = (Int32At(element, 4), Int32At(element, 8));
                yield return (element.Slice(offset, keyBytes), element.Slice(offset + keyBytes, Int32At(element, 12)));
            }
        }
    }

    private ReadOnlyMemory<byte> ReadPage(long id)
    {
        var header = ReadAt(id * _pageBytes, HeaderBytes);
        var bytes = (Int32At(header, 12) + 1L) * _pageBytes;
        return Int64At(header, 0) == id && bytes is > 0 and <= PageRunBytesMax && _visited.Add(id)
            ? ReadAt(id * _pageBytes, (int)bytes)
            : throw new InvalidDataException($"page {id} is invalid");
    }

    private ReadOnlyMemory<byte> ReadAt(long offset, int count)
    {
        var bytes = new byte[count];
        return RandomAccess.Read(_file, bytes, offset) == count ? bytes : throw new InvalidDataException("it is too short");
    }
}
