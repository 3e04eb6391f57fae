using Gateway.Replication.Disks;

namespace Gateway.Replication.Tests.Disks;

/// <summary>A disk that counts its open files, and can refuse to open more.</summary>
internal sealed class CountingDisk(IDisk disk) : IDisk
{
    private readonly Lock _gate = new();
    private volatile bool _hasTooManyFiles;
    private int _open;

    public int OpenMax { get; private set; }

    public bool HasClosedUnflushed { get; private set; }

    public bool HasTooManyFiles
    {
        get => _hasTooManyFiles;
        set => _hasTooManyFiles = value;
    }

    /// <summary>Asked before each opening. True refuses it.</summary>
    public Func<bool> Refuses { get; set; } = () => false;

    public DiskSpace Space => disk.Space;

    public IReadOnlyList<string> List() => disk.List();

    public IDiskFile Create(string name) => Count(() => disk.Create(name));

    public IDiskFile Open(string name) => Count(() => disk.Open(name));

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string name) => disk.Delete(name);

    public void SyncDirectory() => disk.SyncDirectory();

    private CountedFile Count(Func<IDiskFile> open)
    {
        if (HasTooManyFiles || Refuses()) throw new DiskException(DiskFault.TooManyFiles, "Too many open files");
        var file = new CountedFile(this, open());
        lock (_gate) OpenMax = Math.Max(OpenMax, ++_open);
        return file;
    }

    private sealed class CountedFile(CountingDisk disk, IDiskFile file) : IDiskFile
    {
        private bool _isUnflushed;

        public long Length => file.Length;

        public int Read(long offset, Span<byte> destination) => file.Read(offset, destination);

        public int ReadMedium(long offset, Span<byte> destination) => file.ReadMedium(offset, destination);

        public void Write(long offset, ReadOnlySpan<byte> data)
        {
            _isUnflushed = true;
            file.Write(offset, data);
        }

        public void Allocate(long length) => file.Allocate(length);

        public void StartWriteback(long offset, long bytes) => file.StartWriteback(offset, bytes);

        public void Sync()
        {
            file.Sync();
            _isUnflushed = false;
        }

        public void Dispose()
        {
            lock (disk._gate) (disk._open, disk.HasClosedUnflushed) = (disk._open - 1, disk.HasClosedUnflushed || _isUnflushed);
            file.Dispose();
        }
    }
}
