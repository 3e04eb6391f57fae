using System.Globalization;
using System.Text;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>
/// A small file beside the rows that tells whether their file can be trusted. Rows that were copied while they were open are not: their
/// pages are from different times. So the mark of open rows counts only in the file to which it was written. Earlier versions did not
/// flush open rows. Their mark also names the boot of the machine, and counts only during that.
/// </summary>
internal static class LmdbMark
{
    private const string Name = "mark";
    private const string Clean = "clean";
    private const string Durable = "durable";

    /// <summary>A block of its own: Btrfs stores shorter files inline, where each write needs space.</summary>
    private const int Bytes = 4096;

    private static readonly TimeSpan CrashTimeMax = TimeSpan.FromMinutes(2);

    public static bool Trusts(string directory, string bootId)
    {
        var path = Path.Join(directory, Name);
        if (!File.Exists(path)) return false;
        var text = File.ReadAllText(path).Split('\n')[0].TrimEnd();
        if (text == Clean) return true;

        // A backup that is put back over the file leaves its inode, but sets its time.
        var status = StatusOf(path);
        return (text == OpenText(Durable, status) || text == OpenText(bootId, status)) && status.Changed == status.Modified;
    }

    /// <summary>How often in a row the process has died soon after it opened the rows. A restart of the machine resets it.</summary>
    public static int CountCrashes(string directory, LmdbOptions options)
    {
        var path = Path.Join(directory, Name);
        return File.ReadAllText(path).TrimEnd().Split('\n') is [_, var boot, var count] && boot == options.BootId
            && options.Time.GetUtcNow() - File.GetLastWriteTimeUtc(path) < CrashTimeMax && byte.TryParse(count, out var before)
            ? before + 1
            : 0;
    }

    public static void WriteOpen(string directory, LmdbOptions options, int crashes = 0) =>
        Write(directory, path => $"{OpenText(Durable, StatusOf(path))}\n{options.BootId}\n{crashes}");

    /// <summary>Writes the mark of an earlier version.</summary>
    public static void WriteOpen(string directory, string bootId) => Write(directory, path => OpenText(bootId, StatusOf(path)));

    public static bool Exists(string directory) => File.Exists(Path.Join(directory, Name));

    public static void WriteClean(string directory) => Write(directory, _ => Clean);

    /// <summary>
    /// The next opening sets the rows aside. It needs no space on a full disk, and no flush: if a power cut brings the mark back, the
    /// checksums find the damage again.
    /// </summary>
    public static void Remove(string directory) => File.Delete(Path.Join(directory, Name));

    /// <summary>The same on a disk that may have failed. The next opening then fails, or meets the same fault.</summary>
    public static bool TryRemove(string directory)
    {
        try
        {
            Remove(directory);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static string OpenText(string validity, in Libc.FileStatus status) =>
        string.Create(CultureInfo.InvariantCulture, $"{validity} {status.Inode} {status.Born.Seconds}.{status.Born.Nanoseconds}");

    private static Libc.FileStatus StatusOf(string path)
    {
        using var file = LinuxDisk.OpenHandle(path, Libc.ReadOnly | Libc.CloseOnExec);
        return Libc.StatX(file, "", Libc.EmptyPath, Libc.WantIdentity, out var status) == 0
            ? status
            : throw LinuxDisk.Failure("statx", path);
    }

    // In place and of fixed length, so that it needs no space on most full disks. A torn mark is not trusted.
    private static void Write(string directory, Func<string, string> textOf)
    {
        using var disk = new LinuxDisk(directory);
        var exists = File.Exists(Path.Join(directory, Name));
        using (var file = exists ? disk.Open(Name) : disk.Create(Name))
        {
            file.Write(0, Encoding.ASCII.GetBytes(textOf(Path.Join(directory, Name)).PadRight(Bytes)));
            file.Sync();
        }

        if (!exists) disk.SyncDirectory();
    }
}
