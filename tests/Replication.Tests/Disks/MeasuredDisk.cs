using Gateway.Replication.Disks;

namespace Gateway.Replication.Tests.Disks;

/// <summary>A directory that knows how much space its files take.</summary>
/// <remarks>Any thread. No file is renamed or deleted while they are counted.</remarks>
internal sealed class MeasuredDisk(IDisk disk) : IDisk
{
    private readonly Lock _names = new();

    /// <summary>The size of a disk that has nothing but this directory; null for the real one.</summary>
    public long? TotalBytes { get; set; }

    public long AllocatedBytes
    {
        get
        {
            lock (_names) return disk.List().Sum(AllocatedBytesOf);
        }
    }

    public DiskSpace Space => TotalBytes is { } total ? new(total, Math.Max(0, total - AllocatedBytes)) : disk.Space;

    public IReadOnlyList<string> List() => disk.List();

    public IDiskFile Open(string name) => disk.Open(name);

    public IDiskFile Create(string name) => disk.Create(name);

    public void Rename(string from, string to)
    {
        lock (_names) disk.Rename(from, to);
    }

    public void Delete(string name)
    {
        lock (_names) disk.Delete(name);
    }

    public void SyncDirectory() => disk.SyncDirectory();

    public void CountDeleted() => disk.CountDeleted();

    private long AllocatedBytesOf(string name)
    {
        using var file = disk.Open(name);
        return file.AllocatedBytes;
    }
}
