using Gateway.Administration.Operations;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>Copies one entry into an archive, or notes why it is left out.</summary>
internal sealed class ArchiveContent(ApiCall call, PatientVisit visit, Transfer transfer, ArchiveWriter writer)
{
    public async Task AddAsync(ArchiveEntry entry)
    {
        // Unpacked, a link could lead later entries to any place on the caller's computer.
        if (entry.Type is not (InodeType.File or InodeType.Directory))
        {
            writer.LeaveOut(entry.Path, "it is a symbolic link or a special file");
            return;
        }

        LookupResult found = default;
        await visit.RunAsync(async now => (found = await entry.Folder.FindAsync(now, entry.Name)).Status, call.Aborted);
        if (entry.Type == InodeType.Directory)
        {
            // Otherwise the scan reports it.
            if (found.Status == FileStatus.Ok) writer.AddDirectory(entry.Path, found.Attributes);
            return;
        }

        var read = found.Status == FileStatus.Ok ? await ReadAsync(found.Attributes.Inode, 0, long.MaxValue) : default;
        var status = found.Status == FileStatus.Ok ? read.Status : found.Status;
        if (status == FileStatus.Ok) await CopyAsync(entry.Path, read.Attributes ?? found.Attributes, read.Bytes);
        else writer.LeaveOut(entry.Path, status == FileStatus.AccessDenied ? "you may not read it" : FileErrors.Of(status, "it").Message);
    }

    /// <param name="count">The bytes from the beginning that are in the buffer already.</param>
    private async Task CopyAsync(string path, InodeAttributes file, int count)
    {
        await using var content = await writer.AddFileAsync(path, file);
        for (long offset = 0; ;)
        {
            await content.WriteAsync(transfer.Buffer[..count], call.Aborted);
            if ((offset += count) >= file.Size) return;

            var read = await ReadAsync(file.Inode, offset, file.Size - offset);
            ApiException.Require(read.Status, path);
            if ((count = read.Bytes) == 0) throw new ApiException(409, $"{path} was truncated during the download");
        }
    }

    private async Task<ReadResult> ReadAsync(InodeId file, long offset, long countMax)
    {
        var (read, buffer) = (default(ReadResult), transfer.Buffer[..(int)Math.Min(transfer.Buffer.Length, countMax)]);
        await visit.RunAsync(
            async now => (read = await now.Tree.Reader.ReadAsync(file, offset, buffer, now.Caller, DataAccess.ByMode, now.Aborted)).Status,
            call.Aborted);
        return read;
    }
}
