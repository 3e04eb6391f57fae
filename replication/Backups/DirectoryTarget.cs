using System.Runtime.CompilerServices;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Backups;

/// <summary>A backup in a directory, which may be on a disk that is unplugged or exchanged at any moment.</summary>
/// <remarks>
/// Once it has seen a <see cref="BackupMarker"/>, each call checks that it is still there. Otherwise an empty mount point would get the
/// objects, or look like a backup that has lost them. A cancelled call returns at once, also if the disk hangs.
/// </remarks>
public sealed class DirectoryTarget(string path) : IBackupTarget
{
    /// <summary>Packs leave this much free, because only a new chain and new points let old ones expire.</summary>
    public const long ReserveBytes = 64 << 20;

    /// <summary>With less room beside the reserve, a pack may be refused.</summary>
    public const long RoomBytesMin = Pack.BytesMax;

    /// <summary>The part of the reserve that no pack takes.</summary>
    private const long PointBytes = 16 << 20;

    private const string TemporaryFolder = "incomplete";

    private readonly string _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
    private volatile byte[]? _marker;

    public string Location => _root;

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        RunAsync(() => Put(name, content.Span, ReserveBytes), cancellation);

    public Task PutInReserveAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        RunAsync(() => Put(name, content.Span, PointBytes), cancellation);

    public Task<TargetRoom?> FindRoomAsync(CancellationToken cancellation) => RunAsync<TargetRoom?>(
        () => new TargetRoom(
            new DriveInfo(Directory.Exists(_root) ? _root : Path.GetDirectoryName(_root)!).AvailableFreeSpace - ReserveBytes,
            ReserveBytes - PointBytes),
        cancellation);

    public Task<byte[]?> GetAsync(string name, int offset, int lengthMax, CancellationToken cancellation) =>
        RunAsync(() => Get(name, offset, lengthMax), cancellation);

    public Task<int?> ReadIntoAsync(string name, byte[] buffer, CancellationToken cancellation) =>
        RunAsync(() => Read(name, 0, _ => buffer)?.Count, cancellation);

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var entry in await RunAsync(() => List(folder, after), cancellation))
        {
            if (!entry.Name.EndsWith('/'))
            {
                yield return entry;
                continue;
            }

            await foreach (var inner in ListAsync(entry.Name, after, cancellation)) yield return inner;
        }
    }

    public Task DeleteAsync(IReadOnlyList<StoredObject> objects, CancellationToken cancellation) =>
        RunAsync(() => Delete(objects), cancellation);

    /// <summary>Removes a folder that nobody writes to any more, if it is empty. The name "" stands for the directory itself.</summary>
    public Task RemoveIfEmptyAsync(string folder, CancellationToken cancellation) =>
        RunAsync(() => RemoveIfEmpty(Path.Join(_root, folder, TemporaryFolder)) && RemoveIfEmpty(Path.Join(_root, folder)), cancellation);

    // False if it stays.
    private static bool RemoveIfEmpty(string directory)
    {
        if (!Directory.Exists(directory)) return true;
        if (Directory.EnumerateFileSystemEntries(directory).Any()) return false;
        Directory.Delete(directory);
        return true;
    }

    private Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellation) =>
        Task.Run(() => Run(work), cancellation).WaitAsync(cancellation);

    private T Run<T>(Func<T> work)
    {
        try
        {
            RequireSameDisk();
            var result = work();
            RequireSameDisk();
            return result;
        }
        catch (Exception error)
            when (error is DiskException { Fault: DiskFault.Full } or IOException { HResult: Libc.NoSpace or Libc.QuotaExceeded })
        {
            throw Full(error);
        }
        catch (Exception error) when (error is DiskException or IOException or UnauthorizedAccessException)
        {
            throw new BackupException(BackupFault.Unreachable, $"cannot use {_root}: {error.Message}", error);
        }
    }

    private BackupException Full(Exception? error = null) => new(
        BackupFault.Full,
        $"{_root} is full, except for up to {(ReserveBytes + RoomBytesMin) >> 20} MiB that must stay free: make room, or use a larger disk",
        error);

    private void RequireSameDisk()
    {
        if (_marker is { } known && !known.AsSpan().SequenceEqual(Read(BackupMarker.Name, 0, BackupMarker.BytesMax)))
            throw new BackupException(BackupFault.Unreachable, $"{_root} no longer has this backup: is its disk plugged in and mounted?");
    }

    private byte[]? Get(string name, int offset, int lengthMax)
    {
        var content = Read(name, offset, lengthMax);
        if (name == BackupMarker.Name && offset == 0 && lengthMax == BackupMarker.BytesMax) _marker ??= content;
        return content;
    }

    private byte[]? Read(string name, int offset, int lengthMax) =>
        Read(name, offset, left => GC.AllocateUninitializedArray<byte>((int)Math.Clamp(left, 0, lengthMax))) is not { } content ? null
        : content.Count == content.Array!.Length ? content.Array
        : [.. content];

    /// <param name="findBuffer">Gets the length of the file behind the offset.</param>
    private ArraySegment<byte>? Read(string name, int offset, Func<long, byte[]> findBuffer)
    {
        try
        {
            using var file = File.OpenHandle(Path.Join(_root, name));
            var content = findBuffer(RandomAccess.GetLength(file) - offset);
            var done = 0;
            while (done < content.Length && RandomAccess.Read(file, content.AsSpan(done), (long)offset + done) is > 0 and var read)
                done += read;
            return new ArraySegment<byte>(content, 0, done);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    private bool Put(string name, ReadOnlySpan<byte> content, long freeBytesMin)
    {
        var (file, temporary) = (Path.Join(_root, name), TemporaryOf(name));
        using var scratch = new LinuxDisk(Path.GetDirectoryName(temporary)!);
        var isPack = name.Contains(VolumeBackup.PacksFolder, StringComparison.Ordinal);
        if (isPack && scratch.Space.AvailableBytes < content.Length + freeBytesMin) throw Full();
        using var folder = new LinuxDisk(Path.GetDirectoryName(file)!);
        try
        {
            File.Delete(temporary);
            using (var written = scratch.Create(Path.GetFileName(temporary)))
            {
                written.Write(0, content);
                written.Sync();
                written.DropCached(0, content.Length);
            }

            File.Move(temporary, file, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }

        folder.SyncDirectory();
        return true;
    }

    // In the folder of its volume, so that the daily cleaning finds what a crash has left.
    private string TemporaryOf(string name) =>
        name.Split('/') is [var volume, .. { Length: > 0 } rest]
            ? Path.Join(_root, volume, TemporaryFolder, string.Join('.', rest))
            : Path.Join(_root, $"{name}.{TemporaryFolder}");

    // Folders end with a slash, and so sort as the names in them do.
    private List<StoredObject> List(string folder, string after)
    {
        try
        {
            return
            [
                .. new DirectoryInfo(Path.Join(_root, folder)).EnumerateFileSystemInfos()
                    .Select(entry => (Name: folder + entry.Name + (entry is DirectoryInfo ? "/" : ""), File: entry as FileInfo))
                    .Where(entry => entry.Name != "lost+found/" && IsAfter(entry.Name, after) && entry.File is not { Exists: false })
                    .Select(entry => new StoredObject(entry.Name, entry.File?.Length ?? 0))
                    .OrderBy(entry => entry.Name, StringComparer.Ordinal),
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (UnauthorizedAccessException) when (folder.Length > 0 && !Guid.TryParse(folder.Split('/')[0], out _))
        {
            // The top of a disk has folders of others, such as the trash of a desktop.
            return [];
        }
    }

    private static bool IsAfter(string name, string after) =>
        string.CompareOrdinal(name, after) > 0 || name.EndsWith('/') && after.StartsWith(name, StringComparison.Ordinal);

    private bool Delete(IReadOnlyList<StoredObject> objects)
    {
        foreach (var folder in objects.Select(stored => Path.Join(_root, stored.Name)).GroupBy(file => Path.GetDirectoryName(file)!))
        {
            if (!Directory.Exists(folder.Key)) continue;
            foreach (var file in folder) File.Delete(file);
            var isShared = folder.Key == _root || Path.GetFileName(folder.Key) == TemporaryFolder;
            if (!isShared) RemoveIfEmpty(folder.Key);
        }

        return true;
    }
}
