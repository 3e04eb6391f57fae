using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Directories;

/// <summary>
/// Fills in what macOS reads in place of the short name (<see cref="AppleDirectoryFields"/>). Rights and streams are added after the walk,
/// because a snapshot must not wait.
/// </summary>
/// <param name="showsModes">
/// The client can set modes. Otherwise it gets 0, which it ignores: it would believe a mode without execute bits, and give it to its copies
/// of programs.
/// </param>
internal sealed class AppleListing(Open directory, bool isReadOnly, bool showsModes)
{
    /// <summary>Seconds between 1970 and 2000, when Apple's time begins.</summary>
    private const long AppleEpochSeconds = 946_684_800;

    private readonly List<(int Record, bool IsChild, InodeAttributes Attributes)> _entries = [];
    private readonly byte[] _finderInfo = new byte[AfpMetadata.FinderInfoBytes];

    /// <summary>Writes what is already known into a record.</summary>
    public void Note(Span<byte> record, int offset, ReadOnlySpan<byte> name, in InodeAttributes attributes)
    {
        new AppleDirectoryFields(0, showsModes ? attributes.UnixMode() : (ushort)0).Write(record);
        _entries.Add((offset, !FileName.IsDot(name) && !FileName.IsDotDot(name), attributes));
    }

    /// <summary>Completes the records of the response.</summary>
    public async ValueTask CompleteAsync(Memory<byte> output, CancellationToken cancellation)
    {
        var around = (await directory.Tree.Security.ReadDescriptorAsync(directory.File, cancellation)).Descriptor;
        foreach (var (record, isChild, attributes) in _entries)
        {
            // The entries of history lie in other trees than their directory.
            var tree = FileTree.Of(attributes) ?? directory.Tree;

            // The record of a link has its reparse tag in that place. An entry that is gone meanwhile gets no rights.
            if (attributes.ReparseTag() == 0)
            {
                var (_, rights) = await OpenRights.GrantedBelowAsync(
                    tree, attributes.Inode, isChild ? around : null, directory.Token, cancellation);
                AppleDirectoryFields.WriteMaximumAccess(output.Span[record..], (uint)OpenRights.Maximal(rights, attributes, isReadOnly));
            }

            if (!attributes.HasStreams) continue;

            var resource = await tree.Streams.FindAsync(attributes.Inode, AppleStreams.ResourceName, cancellation);
            if (resource.Status == FileStatus.Ok)
                AppleDirectoryFields.WriteResourceForkBytes(output.Span[record..], (ulong)resource.Attributes.Size);
            if (await ReadFinderInfoAsync(tree, attributes.Inode, cancellation)) WriteFinderInfo(output.Span[record..], attributes);
        }
    }

    /// <summary>
    /// False if the file has none. Its fields must then stay zero, also the date: macOS would show them as an extended attribute, which
    /// the check of code signatures rejects.
    /// </summary>
    private async ValueTask<bool> ReadFinderInfoAsync(TreeServices tree, InodeId inode, CancellationToken cancellation)
    {
        var stream = await tree.Streams.FindAsync(inode, AppleStreams.AfpInfoName, cancellation);
        if (stream.Status != FileStatus.Ok) return false;

        var read = await tree.Reader.ReadAsync(
            stream.Attributes.Inode, AfpMetadata.FinderInfoOffset, _finderInfo, directory.Caller, DataAccess.CheckedAtOpen, cancellation);
        return read.Status == FileStatus.Ok && read.Bytes == _finderInfo.Length && _finderInfo.AsSpan().ContainsAnyExcept((byte)0);
    }

    private void WriteFinderInfo(Span<byte> record, in InodeAttributes attributes)
    {
        var added = (int)Math.Clamp(attributes.BirthTime.Seconds - AppleEpochSeconds, int.MinValue, int.MaxValue);
        AppleDirectoryFields.WriteFinderInfo(
            record, _finderInfo, attributes.Type != InodeType.Directory, unchecked((uint)added));
    }
}
