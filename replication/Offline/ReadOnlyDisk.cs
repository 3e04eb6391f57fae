using Gateway.Replication.Disks;

namespace Gateway.Replication.Offline;

/// <summary>A directory whose files are opened for reading only, so the kernel refuses every change.</summary>
internal sealed class ReadOnlyDisk(string path) : IDisk, IDisposable
{
    private readonly List<IDiskFile> _opened = [];

    public DiskSpace Space => default;

    /// <summary>Leaves out files that were being prepared. They hold nothing valid, and recovery would delete them.</summary>
    public IReadOnlyList<string> List() =>
    [
        .. Directory.EnumerateFiles(path).Select(file => Path.GetFileName(file))
            .Where(name => !name.EndsWith(".new", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    /// <summary>The file is closed with the disk at the latest.</summary>
    public IDiskFile Open(string name)
    {
        _opened.Add(OpenNow(name));
        return _opened[^1];
    }

    /// <summary>For files of which there may be more than the process can have open.</summary>
    public CachedFile OpenOnDemand(string name)
    {
        var file = new CachedFile(FileCache.Shared, () => OpenNow(name));
        _opened.Add(file);
        return file;
    }

    public IDiskFile Create(string name) => throw Refusal();

    public void Rename(string from, string to) => throw Refusal();

    public void Delete(string name) => throw Refusal();

    public void SyncDirectory() => throw Refusal();

    public void Dispose()
    {
        foreach (var file in _opened) file.Dispose();
    }

    private LinuxDiskFile OpenNow(string name)
    {
        var file = Path.Join(path, name);
        return new LinuxDiskFile(LinuxDisk.OpenHandle(file, Libc.ReadOnly | Libc.CloseOnExec), file, canHaveHoles: true);
    }

    private DiskException Refusal() => new(DiskFault.Failed, $"{path} is open for reading only.");
}
