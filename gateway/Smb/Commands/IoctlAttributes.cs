using System.Buffers.Binary;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;

namespace Gateway.Smb.Commands;

/// <summary>FSCTLs for sparse files, compression, object ids and snapshots.</summary>
internal static class IoctlAttributes
{
    private const ushort CompressionNone = 0;

    /// <summary>Windows asks with one credit. If the list has more than 64 KiB, it shows none.</summary>
    private const int SnapshotsMax = 500;

    public static IoctlHandler? Find(FileControlCode code) => code switch
    {
        FileControlCode.SetSparse => SetSparseAsync,
        FileControlCode.GetCompression => static (call, _) => new(GetCompression(call)),
        FileControlCode.SetCompression => static (call, file) => new(SetCompression(call, file)),
        FileControlCode.CreateOrGetObjectId or FileControlCode.GetObjectId => static (call, file) => new(GetObjectId(call, file)),
        FileControlCode.EnumerateSnapshots => static (call, file) => new(EnumerateSnapshots(call, file)),
        FileControlCode.ReadHash => static (_, _) => new(NtStatus.HashNotSupported),
        _ => null,
    };

    /// <summary>MS-FSA 2.1.5.9.36. The volume always keeps holes; the flag is only stored for the client.</summary>
    private static async ValueTask<NtStatus> SetSparseAsync(IoctlCall call, Open file)
    {
        const AccessMask writing = AccessMask.WriteData | AccessMask.AppendData | AccessMask.WriteAttributes;
        if (file.IsDirectory) return NtStatus.InvalidParameter;
        if ((file.Access & writing) == 0) return NtStatus.AccessDenied;

        // Without a buffer it is set (MS-FSCC 2.3.69).
        var isSparse = call.Input.IsEmpty || call.Input.Span[0] != 0;
        var attributes = await file.Attributes.GetAsync();
        if (attributes.Status != FileStatus.Ok) return attributes.Status.ToNtStatus();

        // Linux preallocates the holes of a sparse file in this way.
        var (dos, holeBytes) = (attributes.Attributes.Dos, attributes.Attributes.Size - attributes.Attributes.Used);
        if (!isSparse && (dos & DosAttributes.Sparse) != 0 && !await file.Tree.Ranges.HasSpaceAsync(holeBytes, file.Token.Caller))
            return NtStatus.DiskFull;

        var wanted = isSparse ? dos | DosAttributes.Sparse : dos & ~DosAttributes.Sparse;
        var status = wanted == dos ? FileStatus.Ok : await file.Attributes.SetAsync(new AttributeChanges { Dos = wanted });
        return status == FileStatus.Ok ? call.Done() : status.ToNtStatus();
    }

    private static NtStatus GetCompression(IoctlCall call)
    {
        if (call.OutputMax < sizeof(ushort)) return NtStatus.InvalidUserBuffer;

        BinaryPrimitives.WriteUInt16LittleEndian(call.Reserve(sizeof(ushort)), CompressionNone);
        return NtStatus.Success;
    }

    /// <summary>Only COMPRESSION_FORMAT_NONE is accepted.</summary>
    private static NtStatus SetCompression(IoctlCall call, Open file)
    {
        if ((file.Access & AccessMask.WriteData) == 0) return NtStatus.AccessDenied;
        if (call.Input.Length < sizeof(ushort)) return NtStatus.InvalidParameter;

        return BinaryPrimitives.ReadUInt16LittleEndian(call.Input.Span) == CompressionNone ? call.Done() : NtStatus.NotSupported;
    }

    /// <summary>Every file has an object id: its number in the volume, which is never reused.</summary>
    private static NtStatus GetObjectId(IoctlCall call, Open file)
    {
        if (call.OutputMax < ObjectIdBuffer.Bytes) return NtStatus.InvalidParameter;

        Span<byte> id = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(id, file.File.Number);
        BinaryPrimitives.WriteUInt64LittleEndian(id[sizeof(ulong)..], file.File.Generation);
        var objectId = new Guid(id);
        new ObjectIdBuffer(objectId, file.Tree.VolumeId, objectId).Write(call.Reserve(ObjectIdBuffer.Bytes));
        return NtStatus.Success;
    }

    /// <summary>
    /// MS-SMB2 3.3.5.15.1. For a file, lists the times before its changes, so that each shows a different version. An earlier version has
    /// no versions of its own.
    /// </summary>
    private static NtStatus EnumerateSnapshots(IoctlCall call, Open file)
    {
        if (call.OutputMax < SnapshotArray.BytesMin) return NtStatus.InvalidParameter;

        IReadOnlyList<long>? times = [];
        if (file.Tree is FileTree { History: { } history } && !file.Token.IsAnonymous)
            times = history.ListVersions(file.File, file.Type == InodeType.Directory, SnapshotsMax);

        // The history is still loading. The client must retry (MS-SMB2 3.2.5.14 and 3.3.4.4).
        if (times is null) return NtStatus.FileNotAvailable;

        var bytes = SnapshotArray.BytesOf(times.Count);
        if (bytes <= call.OutputMax) SnapshotArray.Write(call.Reserve(bytes), [.. times.Select(TimeName.FormatToken)]);
        else SnapshotArray.WriteCount(call.Reserve(SnapshotArray.BytesMin), times.Count);
        return NtStatus.Success;
    }
}
