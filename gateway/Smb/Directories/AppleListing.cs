using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Directories;

/// <summary>
/// Fills in what macOS reads in place of the short name (<see cref="AppleDirectoryFields"/>). Rights and streams are added after the walk,
/// because a snapshot must not wait.
/// </summary>
internal sealed class AppleListing(Open directory, bool isReadOnly)
{
    /// <summary>Seconds between 1970 and 2000, when Apple's time begins.</summary>
    private const long AppleEpochSeconds = 946_684_800;

    private readonly List<(int Record, bool IsChild, InodeAttributes Attributes)> _entries = [];
    private readonly byte[] _finderInfo = new byte[AfpMetadata.FinderInfoBytes];

    /// <summary>Writes what is already known into a record.</summary>
    public void Note(Span<byte> record, int offset, ReadOnlySpan<byte> name, in InodeAttributes attributes)
    {
        new AppleDirectoryFields(0, attributes.UnixMode()).Write(record);
        _finderInfo.AsSpan().Clear();
        WriteFinderInfo(record, attributes);

        // The record of a link keeps its reparse tag, and a link has no streams.
        if (attributes.ReparseTag() == 0) _entries.Add((offset, !FileName.IsDot(name) && !FileName.IsDotDot(name), attributes));
    }

    /// <summary>Completes the records of the response.</summary>
    public async ValueTask CompleteAsync(Memory<byte> output, CancellationToken cancellation)
    {
        var around = (await directory.Tree.Security.ReadDescriptorAsync(directory.File, cancellation)).Descriptor;
        foreach (var (record, isChild, attributes) in _entries)
        {
            // An entry that is gone meanwhile gets no rights.
            var (_, rights) = await OpenRights.GrantedBelowAsync(
                FileTree.Of(attributes) ?? directory.Tree, attributes.Inode, isChild ? around : null, directory.Token, cancellation);
            AppleDirectoryFields.WriteMaximumAccess(output.Span[record..], (uint)OpenRights.Maximal(rights, attributes, isReadOnly));
            if (!attributes.HasStreams) continue;

            var resource = await directory.Tree.Streams.FindAsync(attributes.Inode, AppleStreams.ResourceName, cancellation);
            if (resource.Status == FileStatus.Ok)
                AppleDirectoryFields.WriteResourceForkBytes(output.Span[record..], (ulong)resource.Attributes.Size);
            if (await ReadFinderInfoAsync(attributes.Inode, cancellation)) WriteFinderInfo(output.Span[record..], attributes);
        }
    }

    private async ValueTask<bool> ReadFinderInfoAsync(InodeId inode, CancellationToken cancellation)
    {
        var stream = await directory.Tree.Streams.FindAsync(inode, AppleStreams.AfpInfoName, cancellation);
        if (stream.Status != FileStatus.Ok) return false;

        var read = await directory.Tree.Reader.ReadAsync(
            stream.Attributes.Inode, AfpMetadata.FinderInfoOffset, _finderInfo, directory.Caller, DataAccess.CheckedAtOpen, cancellation);
        return read.Status == FileStatus.Ok && read.Bytes == _finderInfo.Length;
    }

    private void WriteFinderInfo(Span<byte> record, in InodeAttributes attributes)
    {
        var added = (int)Math.Clamp(attributes.BirthTime.Seconds - AppleEpochSeconds, int.MinValue, int.MaxValue);
        AppleDirectoryFields.WriteFinderInfo(
            record, _finderInfo, attributes.Type == InodeType.File, unchecked((uint)added));
    }
}
