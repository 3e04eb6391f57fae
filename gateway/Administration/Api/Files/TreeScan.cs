using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>Receives an entry while a snapshot is open, so it must not block.</summary>
internal delegate void EntryAction(ScannedFolder folder, in DirectoryEntry entry);

/// <summary>
/// Lists a directory, and if wanted all below it, with the caller's permissions. It goes depth first in small steps, so its memory depends
/// only on the depth, and it holds no snapshot for long. Symbolic links are not followed. Not thread-safe.
/// </summary>
internal sealed class TreeScan(ScannedFolder top, EntryAction take) : DirectoryVisitor
{
    private const int EntriesPerStep = 1024;
    private const int FoldersPerStep = 64;
    private const int StepsPerYield = 8;
    private const int DepthMax = 128;
    private const int PathLengthMax = 4096;

    /// <summary>Scans take turns by steps. Together they leave half of the processors to the clients.</summary>
    private static readonly SemaphoreSlim Turn = new(Math.Max(1, Environment.ProcessorCount / 2));

    private readonly Stack<Level> _levels = new([new Level(top)]);
    private readonly List<byte[]> _found = [];
    private Level _listed = null!;
    private ulong _cookie;
    private int _count;

    public bool Descends { get; init; }

    public bool NeedsAttributes { get; init; }

    /// <summary>Receives the path of each directory that is left out, because of its permissions or its depth.</summary>
    public Action<string>? Skipped { get; init; }

    public bool IsDone => _levels.Count == 0;

    public override bool WantsAttributes => NeedsAttributes && _listed.Folder.IsEnterable;

    /// <summary>Takes all steps. False if the deadline came first.</summary>
    public async Task<bool> RunAsync(FileVisit visit, Deadline deadline)
    {
        for (var steps = 1; !IsDone; steps++)
        {
            visit.Aborted.ThrowIfCancellationRequested();
            if (deadline.HasPassed) return false;

            ApiException.Require(await StepAsync(visit), top.Root);
            if (steps % StepsPerYield == 0) await Task.Yield();
        }

        return true;
    }

    /// <summary>A step that is not Ok can be repeated. It passes the same entries again.</summary>
    public async ValueTask<FileStatus> StepAsync(FileVisit visit)
    {
        var level = _levels.Peek();
        if (level.Below.Count > 0) return await DescendAsync(visit, level);
        if (!level.IsListed) return await ListAsync(visit, level);

        _levels.Pop();
        return FileStatus.Ok;
    }

    public override bool Visit(in DirectoryEntry entry)
    {
        if (_count == EntriesPerStep || _found.Count == FoldersPerStep) return false;

        take(_listed.Folder, entry);
        if (Descends && entry.Type == InodeType.Directory) _found.Add(entry.Name.ToArray());
        (_cookie, _count) = (entry.Cookie, _count + 1);
        return true;
    }

    private async ValueTask<FileStatus> ListAsync(FileVisit visit, Level level)
    {
        (_listed, _cookie, _count) = (level, level.Cookie, 0);
        _found.Clear();
        ValueTask<ReadDirectoryResult> listing;
        await Turn.WaitAsync(visit.Aborted);
        try
        {
            // The entries are read at once. Only their confirmation can take long.
            listing = visit.Tree.Directories.ListAsync(level.Folder.Inode, level.Cookie, this, visit.Caller, visit.Aborted);
        }
        finally
        {
            Turn.Release();
        }

        var read = await listing;
        if (read.Status == FileStatus.Unavailable || (read.Status != FileStatus.Ok && level.Folder.Prefix.Length == 0)) return read.Status;
        if (read.Status == FileStatus.AccessDenied) Skipped?.Invoke(level.Folder.Prefix);

        (level.Cookie, level.IsListed) = (_cookie, read.EndOfDirectory || read.Status != FileStatus.Ok);
        _found.ForEach(level.Below.Enqueue);
        return FileStatus.Ok;
    }

    private async ValueTask<FileStatus> DescendAsync(FileVisit visit, Level level)
    {
        var found = await level.Folder.FindAsync(visit, level.Below.Peek());
        var entered = found.Status == FileStatus.Ok ? await ScannedFolder.EnterAsync(visit, found.Attributes.Inode) : found.Status;
        if (entered == FileStatus.Unavailable) return entered;

        byte[][] names = [.. level.Folder.Names, level.Below.Dequeue()];
        var prefix = level.Folder.PathOf(names[^1]) + "/";
        if (found.Status == FileStatus.AccessDenied || _levels.Count == DepthMax || prefix.Length > PathLengthMax) Skipped?.Invoke(prefix);
        else if (found is { Status: FileStatus.Ok, Attributes.Type: InodeType.Directory })
            _levels.Push(new Level(new ScannedFolder(found.Attributes.Inode, top.Root, names, entered == FileStatus.Ok)));
        return FileStatus.Ok;
    }

    private sealed class Level(ScannedFolder folder)
    {
        public ScannedFolder Folder => folder;

        /// <summary>The directories that the last step has found.</summary>
        public Queue<byte[]> Below { get; } = [];

        public ulong Cookie { get; set; } = FileSystemLimits.CookieOfParent;

        public bool IsListed { get; set; }
    }
}

/// <summary>The time that one request may scan, counted from its construction.</summary>
internal sealed class Deadline(TimeProvider time, TimeSpan span)
{
    private readonly long _began = time.GetTimestamp();

    public bool HasPassed => time.GetElapsedTime(_began) >= span;
}
