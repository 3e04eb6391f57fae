using System.Globalization;
using System.Text;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>
/// A small file beside the rows that tells whether their file can be trusted: written by the same boot of the machine
/// (a dead process loses nothing that it handed to the kernel), or closed after a sync. Rows that were copied while they were open are not
/// trusted: their pages are from different times. So the mark of open rows counts only in the file to which it was written.
/// </summary>
internal static class LmdbMark
{
    private const string Name = "mark";
    private const string Clean = "clean";

    /// <summary>A block of its own: Btrfs stores shorter files inline, where each write needs space.</summary>
    private const int Bytes = 4096;

    public static bool Trusts(string directory, string bootId)
    {
        var path = Path.Join(directory, Name);
        if (!File.Exists(path)) return false;
        var text = File.ReadAllText(path).TrimEnd();
        if (text == Clean) return true;

        // A backup that is put back over the file leaves its inode, but sets its time.
        var status = StatusOf(path);
        return text == OpenText(bootId, status) && status.Changed == status.Modified;
    }

    public static void WriteOpen(string directory, string bootId) => Write(directory, path => OpenText(bootId, StatusOf(path)));

    public static void WriteClean(string directory) => Write(directory, _ => Clean);

    /// <summary>
    /// The next opening sets the rows aside. It needs no space on a full disk, and no flush: what a crash of the machine brings
    /// back is the mark of another boot.
    /// </summary>
    public static void Remove(string directory) => File.Delete(Path.Join(directory, Name));

    private static string OpenText(string bootId, in Libc.FileStatus status) =>
        string.Create(CultureInfo.InvariantCulture, $"{bootId} {status.Inode} {status.Born.Seconds}.{status.Born.Nanoseconds}");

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
