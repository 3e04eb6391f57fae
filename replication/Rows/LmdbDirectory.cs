using Gateway.Replication.Disks;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows;

/// <summary>
/// The directory of an <see cref="LmdbRowStore"/>: locks it, records whether its files can be trusted, and sets them aside if not.
/// </summary>
internal sealed class LmdbDirectory : IDisposable
{
    public const string FileName = "data.mdb";
    public const string RunsName = "runs";

    private const string CompactName = "data.new";

    /// <summary>The runs of earlier versions, without checksums. Neither version must read those of the other.</summary>
    private const string EarlierRunsName = "history";

    /// <summary>A page that the disk cannot read ends the process whenever it is used (SIGBUS).</summary>
    private const int CrashesMax = 5;

    private readonly string _path;
    private readonly DirectoryLock _lock;
    private bool _isMarked;

    private LmdbDirectory(string path, LmdbOptions options, DirectoryLock directoryLock)
    {
        (_path, Options, _lock) = (path, options, directoryLock);
        Former = new FormerRows(path, options);
    }

    public LmdbOptions Options { get; }

    public FormerRows Former { get; }

    /// <summary>Why existing rows were not used when they were opened; null if they were.</summary>
    public string? DiscardReason { get; set; }

    private string FilePath => Path.Join(_path, FileName);

    private string CompactPath => Path.Join(_path, CompactName);

    private string RunsPath => Path.Join(_path, RunsName);

    private string EarlierRunsPath => Path.Join(_path, EarlierRunsName);

    /// <summary>Locks the directory and sets aside rows that cannot be trusted. Then opens the rest; the result owns the lock.</summary>
    /// <exception cref="IOException">Another process has the lock.</exception>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public static T Open<T>(string path, LmdbOptions options, Func<LmdbDirectory, T> open)
    {
        // In a directory that is created this way, Btrfs writes files in place, so a full disk does not stop changes of existing blocks.
        LinuxDisk.MakeDirectory(path);

        var directory = new LmdbDirectory(
            path, options, DirectoryLock.TryTake(path) ?? throw new IOException($"The row store {path} is in use by another process."));
        try
        {
            directory.DiscardUntrusted();
            return open(directory);
        }
        catch (Exception failure)
        {
            using var held = directory;
            if (failure is DiskException { Fault: DiskFault.Full }) throw directory.Former.GiveWay(LmdbSpace.FullAt(path, failure));
            throw;
        }
    }

    public LmdbDamage WatchDamage() => new(_path);

    public RunFiles OpenRuns(LmdbDamage damage) => new(RunsPath, damage);

    /// <summary>Opens the file. If much of it is free, it is first replaced by a compact copy.</summary>
    public LmdbEnvironment OpenEnvironment(LmdbDamage damage)
    {
        var environment = new LmdbEnvironment(_path, Options, damage);
        try
        {
            if (!environment.TryCopyCompact(CompactPath)) return environment;
        }
        catch
        {
            environment.Dispose();
            throw;
        }

        environment.Dispose();
        File.Move(CompactPath, FilePath, overwrite: true);
        return new LmdbEnvironment(_path, Options, damage);
    }

    /// <summary>Makes room for new rows in place of ones that cannot be used. They must be closed.</summary>
    public void SetAside(string reason)
    {
        DiscardReason = reason;
        if (!Former.Exists && File.Exists(FilePath))
            Former.TryTake(FilePath, Directory.Exists(EarlierRunsPath) ? EarlierRunsPath : RunsPath);
        Discard();
    }

    /// <summary>Sets aside the closed rows of an earlier version, from which the new ones are copied.</summary>
    public void SetAsideWhole()
    {
        Former.TakeWhole(FilePath, EarlierRunsPath);
        Discard();
    }

    /// <summary>Sets aside the file of open rows, and opens an empty one. The runs stay. Null if the disk is full.</summary>
    public LmdbEnvironment? Replace(LmdbDamage damage) =>
        Former.TryTake(FilePath, runs: null) ? new LmdbEnvironment(_path, Options, damage) : null;

    /// <summary>Deletes the closed rows, which are only the beginning of a rebuild.</summary>
    public void Discard()
    {
        File.Delete(FilePath);
        RunFiles.Delete(RunsPath);
        RunFiles.Delete(EarlierRunsPath);
        Trust();
    }

    /// <summary>The rows are set aside when they are opened next.</summary>
    public void Distrust() => _isMarked &= LmdbMark.TryRemove(_path);

    /// <summary>The rows must be closed. Unless they are distrusted, a copy of them can be trusted too from now on.</summary>
    public void Dispose()
    {
        using var held = _lock;
        try
        {
            if (_isMarked && LmdbMark.Exists(_path)) LmdbMark.WriteClean(_path);
        }
        catch (DiskException)
        {
            // The disk is full. The rows can still be used here, as after a kill.
        }
    }

    private void DiscardUntrusted()
    {
        File.Delete(CompactPath);
        var isMarked = LmdbMark.Trusts(_path, Options.BootId);
        var crashes = isMarked ? LmdbMark.CountCrashes(_path, Options) : 0;
        if (crashes >= CrashesMax) SetAside($"the process has died {crashes} times in a row while it used them");
        else if (isMarked && !LmdbHead.IsCutOff(FilePath)) Trust(crashes);
        else if (File.Exists(FilePath)) SetAside(isMarked ? "their file is truncated" : "they were not closed cleanly");
        else Discard();
    }

    // An earlier version, or a copy of the directory, may have left the files in the page cache only.
    private void Trust(int crashes = 0)
    {
        var runs = new[] { RunsPath, EarlierRunsPath }.Where(Directory.Exists)
            .SelectMany(directory => Directory.GetFiles(directory, RunFile.Pattern).Append(directory));
        foreach (var path in runs.Append(FilePath).Append(_path).Where(Path.Exists)) LinuxDisk.Sync(path);
        LmdbMark.WriteOpen(_path, Options, crashes);
        _isMarked = true;
    }
}
