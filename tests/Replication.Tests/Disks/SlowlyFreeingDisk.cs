using Gateway.Replication.Disks;

namespace Gateway.Replication.Tests.Disks;

/// <summary>A disk on which making a hole and closing a deleted file wait for the test.</summary>
internal sealed class SlowlyFreeingDisk(IDisk disk) : IDisk
{
    private readonly TaskCompletionSource _waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task _gate = Task.CompletedTask;

    /// <summary>Completes when a thread has reached the gate.</summary>
    public Task Waiting => _waiting.Task;

    public DiskSpace Space => disk.Space;

    /// <summary>From now on freeing waits for the task, and fails if the task does.</summary>
    public void WaitFor(Task gate) => _gate = gate;

    public IReadOnlyList<string> List() => disk.List();

    public IDiskFile Create(string name) => disk.Create(name);

    public IDiskFile Open(string name) => new SlowFile(this, disk.Open(name), name);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string name) => disk.Delete(name);

    public void SyncDirectory() => disk.SyncDirectory();

    private void Pass()
    {
        if (!_gate.IsCompletedSuccessfully) _waiting.TrySetResult();
        _gate.GetAwaiter().GetResult();
    }

    private sealed class SlowFile(SlowlyFreeingDisk disk, IDiskFile file, string name) : IDiskFile
    {
        public long Length => file.Length;

        public int Read(long offset, Span<byte> destination) => file.Read(offset, destination);

        public int ReadMedium(long offset, Span<byte> destination) => file.ReadMedium(offset, destination);

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void Allocate(long length) => file.Allocate(length);

        public void StartWriteback(long offset, long bytes) => file.StartWriteback(offset, bytes);

        public void Sync() => file.Sync();

        public bool TryRelease(long offset, long bytes)
        {
            disk.Pass();
            return file.TryRelease(offset, bytes);
        }

        public void Dispose()
        {
            if (!disk.List().Contains(name)) disk.Pass();
            file.Dispose();
        }
    }
}
