using Gateway.Replication.Disks;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>
/// The directory of an <see cref="LmdbRowStore"/>: locks it, records whether its files can be trusted, and deletes them if not.
/// </summary>
internal sealed class LmdbDirectory : IDisposable
{
    public const string FileName = "data.mdb";

    private const string CompactName = "data.new";
    private const string RunsName = "history";

    private readonly string _path;
    private readonly LmdbOptions _options;
    private readonly DirectoryLock _lock;

    private LmdbDirectory(string path, LmdbOptions options, DirectoryLock directoryLock) =>
        (_path, _options, _lock) = (path, options, directoryLock);

    /// <summary>Why existing rows were deleted when they were opened; null if they were not.</summary>
    public string? DiscardReason { get; private set; }

    private string FilePath => Path.Join(_path, FileName);

    private string CompactPath => Path.Join(_path, CompactName);

    private string RunsPath => Path.Join(_path, RunsName);

    /// <summary>Locks the directory and deletes rows that cannot be trusted. Then opens the rest; the result owns the lock.</summary>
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
            directory.Dispose();
            if (failure is DiskException { Fault: DiskFault.Full }) throw LmdbSpace.FullAt(path, failure);
            throw;
        }
    }

    public LmdbDamage WatchDamage() => new(_path);

    public RunFiles OpenRuns(LmdbDamage damage) => new(RunsPath, damage);

    /// <summary>Opens the file. If much of it is free, it is first replaced by a compact copy.</summary>
    public LmdbEnvironment OpenEnvironment(LmdbDamage damage)
    {
        var environment = new LmdbEnvironment(_path, _options, damage);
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
        return new LmdbEnvironment(_path, _options, damage);
    }

    /// <summary>Deletes rows that could not be loaded. They must be closed.</summary>
    /// <param name="isDamaged">The damage may be in the file of a run, so the runs are deleted too.</param>
    public void DiscardUnusable(bool isDamaged)
    {
        DiscardReason = isDamaged ? "their files are damaged" : "they are incomplete or in another format";
        File.Delete(FilePath);
        if (!isDamaged) return;

        RunFiles.Delete(RunsPath);
        LmdbMark.WriteOpen(_path, _options.BootId);
    }

    /// <summary>The rows are discarded when they are opened next.</summary>
    public void Distrust() => LmdbMark.Remove(_path);

    /// <summary>The rows are synced and closed, so they can be trusted after a restart of the machine too.</summary>
    public void MarkClean()
    {
        try
        {
            LmdbMark.WriteClean(_path);
        }
        catch (DiskException)
        {
            // The disk is full. The rows can be used until the machine restarts, as after a kill.
        }
    }

    public void Dispose() => _lock.Dispose();

    private void DiscardUntrusted()
    {
        File.Delete(CompactPath);
        var isMarked = LmdbMark.Trusts(_path, _options.BootId);
        if (!isMarked || LmdbHead.IsCutOff(FilePath))
        {
            if (File.Exists(FilePath)) DiscardReason = isMarked ? "their file is truncated" : "they were not closed cleanly";
            File.Delete(FilePath);
            RunFiles.Delete(RunsPath);
        }

        LmdbMark.WriteOpen(_path, _options.BootId);
    }
}
