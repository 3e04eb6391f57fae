using Gateway.Replication.Disks;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows;

/// <summary>
/// The rows that were in use before a rebuild began. They stay in <c>former/</c> until it has succeeded, because they may be the last copy
/// that works. Belongs to the writer of the rows.
/// </summary>
internal sealed class FormerRows(string parent, LmdbOptions options)
{
    public const string Name = "former";

    /// <summary>
    /// A numbered file exists while the rows are read. Damage can make LMDB end the process, so the reading is given up when
    /// <see cref="ReadingsMax"/> of them are left. Fewer may come from a kill or a power cut.
    /// </summary>
    private const string ReadingName = "reading";

    private const int ReadingsMax = 3;

    /// <summary>Exists until a rebuild has proved impossible. A full disk can still delete a file, but may not create one.</summary>
    private const string SpareName = "spare";

    private readonly string _path = Path.Join(parent, Name);

    public bool Exists { get; private set; } = File.Exists(Path.Join(parent, Name, LmdbDirectory.FileName));

    /// <summary>An earlier version would have served them: all their pages are on the disk, and no reader has met damage.</summary>
    public bool IsWhole => Exists && LmdbMark.Trusts(_path, options.BootId);

    /// <summary>They may be the last copy, so they do not give way on a full disk.</summary>
    public bool IsNeeded => IsWhole || Exists && !File.Exists(SparePath);

    private IEnumerable<string> ReadingPaths => Enumerable.Range(1, ReadingsMax).Select(number => Path.Join(_path, ReadingName + number));

    private string SparePath => Path.Join(_path, SpareName);

    private string FilePath => Path.Join(_path, LmdbDirectory.FileName);

    private string RunsPath => Path.Join(_path, LmdbDirectory.RunsName);

    /// <summary>Moves a file of rows here, and the directory of its runs. False if the disk is too full even for that.</summary>
    /// <exception cref="DiskException">The disk has failed.</exception>
    public bool TryTake(string file, string? runs)
    {
        try
        {
            LinuxDisk.MakeDirectory(_path);
            CreateEmpty(SparePath);
        }
        catch (DiskException failure) when (failure.Fault == DiskFault.Full)
        {
            return false;
        }

        LmdbMark.Remove(_path);
        Move(file, runs);
        return true;
    }

    /// <summary>Moves rows here that are flushed and can be trusted, in place of any others. They outlast a crash of the machine.</summary>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public void TakeWhole(string file, string runs)
    {
        if (Exists) Delete();
        using var disk = new LinuxDisk(_path);
        LmdbMark.WriteClean(_path);
        CreateEmpty(SparePath);
        Move(file, runs);
        disk.SyncDirectory();
    }

    /// <summary>From now on they are the last copy, and do not give way on a full disk.</summary>
    /// <exception cref="DiskException">The disk has failed.</exception>
    public void NoteNeeded()
    {
        if (!Exists) return;
        using var disk = new LinuxDisk(_path);
        File.Delete(SparePath);
        disk.SyncDirectory();
    }

    /// <summary>Opens them, and passes them to a function. False if that returns false, or if they cannot be read.</summary>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public bool TryRead(Func<LmdbSnapshot, RunFiles, bool> read)
    {
        if (!Exists || LmdbHead.IsCutOff(FilePath) || ReadingPaths.FirstOrDefault(path => !File.Exists(path)) is not { } reading)
            return false;

        CreateEmpty(reading);
        try
        {
            var damage = new LmdbDamage(_path);
            using var environment = new LmdbEnvironment(_path, options, damage);
            using var runs = new RunFiles(RunsPath, damage, skipsUnreadable: true);
            using var rows = new LmdbSnapshot(environment, environment.Enter(), runs);
            return read(rows, runs);
        }
        catch (LmdbException failure) when (failure is { IsFull: false, IsShortage: false })
        {
            return false;
        }
        finally
        {
            foreach (var path in ReadingPaths) File.Delete(path);
        }
    }

    /// <summary>
    /// To be called when the disk is too full for the new rows. Rows that are damaged, torn or outdated must not keep the volume from being
    /// served, so they are deleted. Whole and needed ones never are. Returns the exception for the operator.
    /// </summary>
    public DiskException GiveWay(DiskException full)
    {
        if (IsNeeded)
        {
            return new DiskException(
                DiskFault.Full,
                $"There is no space to copy the rows in {_path}. Service resumes automatically when as much is free.",
                full);
        }

        if (Exists) Delete();
        return full;
    }

    public void Delete()
    {
        File.Delete(FilePath);
        Exists = false;
        RunFiles.Delete(_path);
    }

    private void CreateEmpty(string path)
    {
        if (File.Exists(path)) return;
        using var disk = new LinuxDisk(_path);
        disk.Create(Path.GetFileName(path)).Dispose();
        disk.SyncDirectory();
    }

    // The file goes last, so that an interrupted move is repeated.
    private void Move(string file, string? runs)
    {
        foreach (var path in ReadingPaths) File.Delete(path);
        if (Directory.Exists(runs))
        {
            RunFiles.Delete(RunsPath);
            Directory.Move(runs, RunsPath);
        }

        File.Move(file, FilePath);
        Exists = true;
    }
}
