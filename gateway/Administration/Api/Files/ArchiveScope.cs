using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>What an archive is made of: a directory, or some paths from it.</summary>
/// <param name="Names">Empty for the whole directory.</param>
internal sealed record ArchiveScope(string Path, IReadOnlyList<string> Names)
{
    /// <summary>A ZIP file ends with a list of all its entries, which is kept in memory until then.</summary>
    public const long MemoryBytesMax = 128 << 20;

    /// <summary>Only one archive at a time may need more memory than this.</summary>
    public const long SmallMemoryBytesMax = 4 << 20;

    private const int BytesPerEntry = 320;

    private static readonly TimeSpan ScanMax = TimeSpan.FromSeconds(30);

    /// <summary>About what an entry takes in memory: its name is kept in UTF-16 and in UTF-8.</summary>
    public static long MemoryBytesOf(int nameLength) => BytesPerEntry + (3L * nameLength);

    public static ApiException TooLarge() =>
        new(409, "there are too many files for one archive", "download fewer directories at once") { Code = ErrorCode.LimitExceeded };

    /// <summary>The chosen entries of the directory, each with the directory that it is in.</summary>
    public async IAsyncEnumerable<ArchiveEntry> FindChosenAsync(FileVisit visit)
    {
        foreach (var names in Names.Select(PathNames.Of).DistinctBy(names => string.Join('/', names)))
        {
            if (names.Length == 0) throw ApiException.Invalid("a name of the selection is empty");

            var path = $"{Path.TrimEnd('/')}/{string.Join('/', names)}";
            var place = await visit.LocateAsync(path);
            var above = Array.ConvertAll(names[..^1], Encoding.UTF8.GetBytes);
            var folder = new ScannedFolder(place.Directory.Inode, Path, above, IsEnterable: true);
            yield return new ArchiveEntry(folder, place.Name.ToArray(), place.RequirePresent(path).Type);
        }
    }

    /// <summary>Counts before anything is sent: later, an error can only break the download.</summary>
    /// <returns>The memory that the archive needs.</returns>
    /// <exception cref="ApiException">It is too large, or the caller may not list the directory.</exception>
    public async Task<long> MeasureAsync(FileVisit visit, TimeProvider time)
    {
        var (deadline, bytes) = (new Deadline(time, ScanMax), 0L);
        if (Names.Count == 0) await ScanAsync(await ScannedFolder.OpenAsync(visit, Path));
        await foreach (var entry in FindChosenAsync(visit))
        {
            bytes += MemoryBytesOf(entry.Path.Length);
            if (entry.Type == InodeType.Directory) await ScanAsync(await OpenAsync(visit, entry));
        }

        return bytes;

        async Task ScanAsync(ScannedFolder folder)
        {
            if (!await new TreeScan(folder, Count) { Descends = true }.RunAsync(visit, deadline)) throw TooLarge();
        }

        void Count(ScannedFolder folder, in DirectoryEntry entry)
        {
            bytes += MemoryBytesOf(folder.ArchivePrefix.Length + entry.Name.Length);
            if (bytes > MemoryBytesMax) throw TooLarge();
        }
    }

    /// <summary>Opens a chosen directory for a scan.</summary>
    public async Task<ScannedFolder> OpenAsync(FileVisit visit, ArchiveEntry entry)
    {
        var opened = await ScannedFolder.OpenAsync(visit, $"{Path.TrimEnd('/')}/{entry.Folder.PathOf(entry.Name)}");
        return new ScannedFolder(opened.Inode, Path, [.. entry.Folder.Names, entry.Name], opened.IsEnterable);
    }
}

internal sealed record ArchiveEntry(ScannedFolder Folder, byte[] Name, InodeType Type)
{
    /// <summary>Its name in the archive.</summary>
    public string Path => field ??= Folder.ArchivePrefix + ArchiveNames.Of(Name, isFirst: Folder.Names.Length == 0);
}
