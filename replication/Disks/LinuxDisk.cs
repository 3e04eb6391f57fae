using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Disks;

/// <summary>
/// A directory of a Linux file system. Every durable step is the exact system call, its error checked:
/// <see cref="DiskFault"/> tells what the error says about the disk.
/// </summary>
/// <remarks>Threading: the directory may be used from any thread; each file by one thread at a time for writes,
/// by any number for reads.</remarks>
public sealed class LinuxDisk : IDisk, IDisposable
{
    private readonly string _path;
    private readonly SafeFileHandle _directory;
    private readonly bool _isBtrfs;

    /// <summary>Opens a directory, creating it and its parents when missing.</summary>
    /// <exception cref="DiskException">The directory cannot be created or opened.</exception>
    public LinuxDisk(string path)
    {
        _path = Path.GetFullPath(path);
        CreateDirectories(_path);
        _directory = OpenHandle(_path, Libc.ReadOnly | Libc.Directory | Libc.CloseOnExec);
        _isBtrfs = Btrfs.Holds(_directory);
    }

    public string DirectoryPath => _path;

    /// <summary>The directory's path without symbolic links, as the kernel knows it.</summary>
    public string RealPath => PathOf(_directory) ?? _path;

    public DiskSpace Space
    {
        get
        {
            if (Libc.FStatVfs(_directory, out var status) != 0) throw Failure("statvfs", _path);
            var unit = (long)status.FragmentBytes;
            return new DiskSpace(
                checked((long)status.Fragments * unit), checked((long)status.FragmentsAvailable * unit));
        }
    }

    /// <summary>The <see cref="RealPath"/> of a directory, which is neither created nor flushed.</summary>
    /// <exception cref="DiskException">The directory cannot be opened.</exception>
    internal static string RealPathOf(string path)
    {
        using var directory = OpenHandle(path, Libc.ReadOnly | Libc.Directory | Libc.CloseOnExec);
        return PathOf(directory) ?? Path.GetFullPath(path);
    }

    private static string? PathOf(SafeFileHandle file) => new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget;

    /// <inheritdoc cref="FileSystemId"/>
    public Guid FindFileSystem() => FileSystemId.Of(MountTable.Read(), RealPath, FileSystemId.ReadBootId(), Space.TotalBytes);

    public IReadOnlyList<string> List()
    {
        try
        {
            var names = Directory.GetFiles(_path);
            for (var i = 0; i < names.Length; i++) names[i] = Path.GetFileName(names[i]);
            Array.Sort(names, StringComparer.Ordinal);
            return names;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(FaultOf(e.HResult), $"Cannot list {_path}: {e.Message}", e);
        }
    }

    public bool Exists(string name)
    {
        try
        {
            // File.Exists would take a failing disk for a missing file.
            return !File.GetAttributes(PathOf(name)).HasFlag(FileAttributes.Directory);
        }
        catch (FileNotFoundException)
        {
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(FaultOf(e.HResult), $"Cannot look for {PathOf(name)}: {e.Message}", e);
        }
    }

    public IDiskFile Open(string name)
    {
        var path = PathOf(name);
        return FileOf(OpenHandle(path, Libc.ReadWrite | Libc.CloseOnExec), path);
    }

    public IDiskFile Create(string name)
    {
        var path = PathOf(name);
        return FileOf(OpenHandle(path, Libc.ReadWrite | Libc.CreateNew | Libc.CloseOnExec), path);
    }

    public void Rename(string from, string to)
    {
        if (Libc.Rename(PathOf(from), PathOf(to)) != 0) throw Failure("rename", PathOf(from));
    }

    public void Delete(string name)
    {
        if (Libc.Unlink(PathOf(name)) != 0) throw Failure("unlink", PathOf(name));
    }

    public void SyncDirectory()
    {
        if (Libc.FSync(_directory) != 0) throw Failure("fsync", _path);
    }

    public void CountDeleted()
    {
        if (_isBtrfs) Btrfs.StartCommit(_directory);
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>Flushes a file or a directory.</summary>
    internal static void Sync(string path)
    {
        using var file = OpenHandle(path, Libc.ReadOnly | Libc.CloseOnExec);
        if (Libc.FSync(file) != 0) throw Failure("fsync", path);
    }

    internal static SafeFileHandle OpenHandle(string path, int flags)
    {
        while (true)
        {
            var handle = Libc.Open(path, flags, 0x180); // rw-------: journal bytes are users' data, the control record has their secrets.
            if (!handle.IsInvalid) return handle;

            var failure = Marshal.GetLastPInvokeError() == Libc.Interrupted ? null : Failure("open", path);
            handle.Dispose();
            if (failure is not null && !(failure.Fault == DiskFault.TooManyFiles && FileCache.Shared.TryCloseOne())) throw failure;
        }
    }

    /// <summary>The exception for the error the last system call of this thread left.</summary>
    internal static DiskException Failure(string call, string path)
    {
        var error = Marshal.GetLastPInvokeError();
        return new DiskException(FaultOf(error), $"{call} of {path} failed: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    internal static DiskFault FaultOf(int error) => error switch
    {
        Libc.NoSpace or Libc.QuotaExceeded => DiskFault.Full,
        Libc.TooManyFiles or Libc.TooManyFilesInSystem => DiskFault.TooManyFiles,
        _ => DiskFault.Failed,
    };

    private LinuxDiskFile FileOf(SafeFileHandle file, string path) => new(file, path, canHaveHoles: !_isBtrfs);

    private string PathOf(string name)
    {
        if (name.Length == 0 || name is "." or ".." || name.Contains('/'))
            throw new ArgumentException($"'{name}' is not a single path component.", nameof(name));

        return Path.Join(_path, name);
    }

    /// <summary>Makes a directory and its parents, durably, where they are missing.</summary>
    /// <exception cref="DiskException">It cannot be made.</exception>
    public static void MakeDirectory(string path) => CreateDirectories(Path.GetFullPath(path));

    // A directory entry is durable only after the directory that holds it was flushed. So this flushes the parent of each new level.
    private static void CreateDirectories(string path)
    {
        if (!OperatingSystem.IsLinux()) throw new PlatformNotSupportedException("Only Linux is supported.");

        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;
        var missing = new Stack<string>();
        for (var at = path; at is not null && !Directory.Exists(at); at = Path.GetDirectoryName(at)) missing.Push(at);
        try
        {
            foreach (var level in missing)
            {
                if (new FileInfo(level).LinkTarget is { } target && !Directory.Exists(level))
                    throw new IOException($"{level} is a link to {target}, which is missing. Is its disk mounted?");
                Directory.CreateDirectory(level, mode);
                using (var made = OpenHandle(level, Libc.ReadOnly | Libc.Directory | Libc.CloseOnExec))
                {
                    if (Btrfs.Holds(made)) Btrfs.WriteInPlace(made);
                }

                using var parent = OpenHandle(Path.GetDirectoryName(level)!, Libc.ReadOnly | Libc.Directory | Libc.CloseOnExec);
                if (Libc.FSync(parent) != 0) throw Failure("fsync", level);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // .NET has the system's error number there.
            throw new DiskException(FaultOf(e.HResult), $"Cannot create {path}: {e.Message}", e);
        }
    }
}
