using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;

namespace Gateway.Smb.Commands;

/// <summary>FSCTL_DUPLICATE_EXTENTS_TO_FILE: block cloning.</summary>
internal static class IoctlClones
{
    /// <summary>MS-FSA 2.1.5.9.5: source and target share the stored data. As on Windows, locks are ignored.</summary>
    public static async ValueTask<NtStatus> DuplicateAsync(IoctlCall call, Open target)
    {
        if (!TryParse(call, out var asked)) return NtStatus.InvalidParameter;

        // Windows returns this status, although MS-FSCC 2.3.8 specifies INVALID_PARAMETER.
        if (!IoctlCopies.TryGetSource(call, asked.Source, out var opened) || opened.File is not { } source || source.Tree != target.Tree)
            return NtStatus.InvalidHandle;
        if (source.IsDirectory || target.IsDirectory || !AreRanges(asked)) return NtStatus.InvalidParameter;
        if ((source.Access & AccessMask.ReadData) == 0 || (target.Access & AccessMask.WriteData) == 0) return NtStatus.AccessDenied;

        var from = await source.Attributes.GetAsync();
        if (from.Status != FileStatus.Ok) return from.Status.ToNtStatus();

        var to = await target.Attributes.GetAsync();
        if (to.Status != FileStatus.Ok) return to.Status.ToNtStatus();

        // The target is never extended; data beyond its end is skipped.
        var length = Math.Min(asked.ByteCount, to.Attributes.Size - asked.TargetOffset);
        var status = CheckDuplicate(asked, source.Inode == target.Inode, length, from.Attributes, to.Attributes);
        if (status == NtStatus.Success) status = (await CloneAsync(source, target, asked, length, from.Attributes.Size)).ToNtStatus();
        return status == NtStatus.Success ? call.Done() : status;
    }

    /// <summary>Windows clones whole clusters. The part of the last one beyond the end of the source is zeros.</summary>
    private static async ValueTask<FileStatus> CloneAsync(Open source, Open target, DuplicateExtents asked, long length, long sourceBytes)
    {
        var stored = Math.Clamp(sourceBytes - asked.SourceOffset, 0, length);
        var status = stored == 0
            ? FileStatus.Ok
            : await target.Data.CloneRangeAsync(source, asked.SourceOffset, asked.TargetOffset, stored);
        return status == FileStatus.Ok && stored < length
            ? await target.Data.ZeroRangeAsync(asked.TargetOffset + stored, asked.TargetOffset + length)
            : status;
    }

    private static NtStatus CheckDuplicate(
        in DuplicateExtents asked, bool isSameFile, long length, in InodeAttributes from, in InodeAttributes to)
    {
        if (length < 0) return NtStatus.InvalidParameter;
        var restOfCluster = -from.Size & (SmbAttributes.ClusterBytes - 1);
        if (asked.SourceOffset + asked.ByteCount - restOfCluster > from.Size) return NtStatus.NotSupported;
        if (isSameFile && Math.Abs(asked.SourceOffset - asked.TargetOffset) < length) return NtStatus.NotSupported;

        return IsSparse(from) && !IsSparse(to) ? NtStatus.NotSupported : NtStatus.Success;
    }

    private static bool TryParse(IoctlCall call, out DuplicateExtents asked) =>
        call.Code == FileControlCode.DuplicateExtentsToFile
            ? DuplicateExtents.TryParse(call.Input.Span, out asked)
            : DuplicateExtents.TryParseExtended(call.Input.Span, out asked);

    private static bool AreRanges(in DuplicateExtents asked) =>
        asked.SourceOffset >= 0
        && asked.TargetOffset >= 0
        && asked.ByteCount >= 0
        && asked.ByteCount <= long.MaxValue - Math.Max(asked.SourceOffset, asked.TargetOffset);

    private static bool IsSparse(in InodeAttributes attributes) => (attributes.Dos & DosAttributes.Sparse) != 0;
}
