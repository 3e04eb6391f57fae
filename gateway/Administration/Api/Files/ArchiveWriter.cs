using System.IO.Compression;
using System.Text;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// Writes a ZIP file into a response, without compression: most large files are compressed already, and clients need the processors.
/// Only <see cref="EndAsync"/> completes it, so that a broken download cannot be taken for a whole one.
/// </summary>
internal sealed class ArchiveWriter(ZipArchive archive, ArchiveStream stream, long memoryBytesMax)
{
    private const string ReportStem = "NOT-IN-THIS-ARCHIVE";
    private const int ReportLengthMax = 256 << 10;
    private const uint PermissionBits = 0b111_111_111;
    private const uint UnixFile = 0x8000;
    private const uint UnixDirectory = 0x4000;

    /// <summary>The range of times in a ZIP file.</summary>
    private static readonly long SecondMin = new DateTimeOffset(1980, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();
    private static readonly long SecondMax = new DateTimeOffset(2107, 12, 31, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();

    private readonly StringBuilder _report = new();

    /// <summary>The names that the report must avoid. A folder that was unpacked from an archive may contain an earlier one.</summary>
    private readonly HashSet<string> _taken = new(StringComparer.OrdinalIgnoreCase);

    private int _unreported;
    private long _memoryBytes;

    public static async Task<ArchiveWriter> BeginAsync(Transfer transfer, long memoryBytesMax)
    {
        var stream = new ArchiveStream(transfer);
        var archive = await ZipArchive.CreateAsync(stream, ZipArchiveMode.Create, leaveOpen: true, entryNameEncoding: null);
        return new ArchiveWriter(archive, stream, memoryBytesMax);
    }

    public void AddDirectory(string path, in InodeAttributes directory) => Add(path + "/", directory, UnixDirectory);

    public Task<Stream> AddFileAsync(string path, in InodeAttributes file) => Add(path, file, UnixFile).OpenAsync();

    public void LeaveOut(string path, string cause)
    {
        if (_report.Length < ReportLengthMax) _report.Append(PlainText.Of(path)).Append(": ").Append(cause).Append('\n');
        else _unreported++;
    }

    public async Task EndAsync()
    {
        if (_report.Length > 0)
        {
            var name = $"{ReportStem}.txt";
            for (var number = 2; _taken.Contains(name); number++) name = $"{ReportStem}-{number}.txt";
            await using var report = await archive.CreateEntry(name).OpenAsync();
            await report.WriteAsync(Encoding.UTF8.GetBytes(_unreported == 0 ? $"{_report}" : $"{_report}and {_unreported} more\n"));
        }

        await archive.DisposeAsync();
        await stream.SendWaitingAsync();
    }

    private ZipArchiveEntry Add(string path, in InodeAttributes inode, uint type)
    {
        if ((_memoryBytes += ArchiveScope.MemoryBytesOf(path.Length)) > memoryBytesMax) throw ArchiveScope.TooLarge();

        if (path.StartsWith(ReportStem, StringComparison.OrdinalIgnoreCase)) _taken.Add(path.Split('/', 2)[0]);
        var entry = archive.CreateEntry(path, CompressionLevel.NoCompression);
        entry.LastWriteTime = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(inode.ModifyTime.Seconds, SecondMin, SecondMax));

        // An ACL may have granted what the owner's bits do not, and the caller will be the owner.
        var ownerBits = type == UnixDirectory ? 0b111_000_000u : 0b100_000_000u;
        entry.ExternalAttributes = unchecked((int)((type | ownerBits | (inode.Mode & PermissionBits)) << 16));
        return entry;
    }
}
