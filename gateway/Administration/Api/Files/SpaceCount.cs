using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>Adds up the sizes of the files below a directory, as far as the caller may list them.</summary>
internal sealed class SpaceCount(int limit)
{
    private const int UsualItems = 50;
    private const int ItemsMax = 1000;

    /// <summary>How many files with several names are remembered. Further ones count once for each name.</summary>
    private const int LinkedMax = 100_000;

    private static readonly TimeSpan ScanMax = TimeSpan.FromSeconds(30);

    private readonly PriorityQueue<SpaceItem, long> _entries = new();
    private readonly PriorityQueue<SpaceItem, long> _files = new();
    private readonly HashSet<ulong> _linked = [];

    /// <summary>The subdirectory that is being counted. The scan finishes one before it begins the next.</summary>
    private (string Name, long Bytes, long Files) _branch = ("", 0, 0);
    private (long Bytes, long Files) _total;
    private ScannedFolder? _folder;
    private int _skipped;

    public static Task<SpaceReport> CountAsync(ApiCall call) =>
        new SpaceCount(call.ReadLimit(UsualItems, ItemsMax)).CountAsync(call, FileVisit.Of(call).At(FileVisit.ReadAt(call)));

    // Sparse files can be as large as a long.
    private static long Sum(long one, long other) => long.CreateSaturating((Int128)one + other);

    private static List<SpaceItem> LargestFirst(PriorityQueue<SpaceItem, long> items) =>
        [.. items.UnorderedItems.Select(item => item.Element).OrderByDescending(item => item.Bytes).ThenBy(item => item.Name)];

    private async Task<SpaceReport> CountAsync(ApiCall call, FileVisit visit)
    {
        var top = await ScannedFolder.OpenAsync(visit, call["path"]);
        var scan = new TreeScan(top, Take) { Descends = true, NeedsAttributes = true, Skipped = _ => _skipped++ };
        var isComplete = await scan.RunAsync(visit, new Deadline(call.Gateway.Time, ScanMax));
        EndBranch();
        return new SpaceReport(_total.Bytes, _total.Files, LargestFirst(_entries), LargestFirst(_files), _skipped, isComplete);
    }

    private void Take(ScannedFolder folder, in DirectoryEntry entry)
    {
        if (!ReferenceEquals(folder, _folder)) Enter(folder);
        if (entry.Attributes is not { Type: InodeType.File } file) return;
        if (file.Links > 1 && (_linked.Count < LinkedMax ? !_linked.Add(file.Inode.Number) : _linked.Contains(file.Inode.Number))) return;

        _total = (Sum(_total.Bytes, file.Size), _total.Files + 1);
        if (Fits(_files, file.Size)) Add(_files, new SpaceItem(folder.PathOf(entry.Name), InodeType.File, file.Size, 1));
        if (folder.Prefix.Length > 0) _branch = (_branch.Name, Sum(_branch.Bytes, file.Size), _branch.Files + 1);
        else if (Fits(_entries, file.Size)) Add(_entries, new SpaceItem(folder.PathOf(entry.Name), InodeType.File, file.Size, 1));
    }

    private void Enter(ScannedFolder folder)
    {
        _folder = folder;
        if (!folder.IsEnterable) _skipped++;
        var name = folder.Prefix.Split('/', 2)[0];
        if (name == _branch.Name) return;

        EndBranch();
        _branch = (name, 0, 0);
    }

    private void EndBranch()
    {
        if (_branch.Files > 0 && Fits(_entries, _branch.Bytes))
            Add(_entries, new SpaceItem(_branch.Name, InodeType.Directory, _branch.Bytes, _branch.Files));
    }

    private bool Fits(PriorityQueue<SpaceItem, long> items, long bytes) => items.Count < limit || bytes > items.Peek().Bytes;

    private void Add(PriorityQueue<SpaceItem, long> items, SpaceItem item)
    {
        if (items.Count == limit) items.Dequeue();
        items.Enqueue(item, item.Bytes);
    }
}

/// <param name="Bytes">The size of all files below the directory.</param>
/// <param name="Files">The number of these files.</param>
/// <param name="Items">The largest entries of the directory, the largest first.</param>
/// <param name="Largest">The largest files at any depth.</param>
/// <param name="Skipped">The number of directories that were not counted, because of their permissions or their depth.</param>
/// <param name="IsComplete">False if the time ran out before all files were counted.</param>
internal sealed record SpaceReport(
    long Bytes, long Files, IReadOnlyList<SpaceItem> Items, IReadOnlyList<SpaceItem> Largest, int Skipped, bool IsComplete);

/// <param name="Name">The path from the directory.</param>
/// <param name="Type">A file or a directory.</param>
/// <param name="Bytes">The size of the file, or of all files below the directory.</param>
/// <param name="Files">The number of these files.</param>
internal sealed record SpaceItem(string Name, InodeType Type, long Bytes, long Files);
