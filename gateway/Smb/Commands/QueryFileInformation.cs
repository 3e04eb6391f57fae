using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Names;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>QUERY_INFO of a file, all classes but the extended attributes: MS-SMB2 3.3.5.20.1, MS-FSA 2.1.5.11.</summary>
internal static class QueryFileInformation
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<NtStatus> RunAsync(
        SmbRequest request, SmbOpen open, FileInformationClass informationClass, int outputBytesMax)
    {
        var file = open.File!;
        var status = QueryFileClasses.Check(request, informationClass, file.Access, outputBytesMax);
        if (status != NtStatus.Success) return status;

        var described = await file.Attributes.GetAsync(request.Aborted);
        if (described.Status != FileStatus.Ok) return described.Status.ToNtStatus();

        var shown = open.Show(described.Attributes);
        if (QueryFileClasses.HasName(informationClass))
        {
            var name = await ShowNameAsync(file, informationClass, request.Aborted);
            if (name is null) return NtStatus.ObjectNameNotFound;
            WriteNamed(request, open, informationClass, shown, name);
        }
        else if (informationClass == FileInformationClass.Stream)
        {
            status = await QueryStreams.WriteAsync(request, file, shown, outputBytesMax);
            if (status != NtStatus.Success) return status;
        }
        else
        {
            WriteFixed(request, open, informationClass, shown);
        }

        return InformationResponse.End(request, outputBytesMax);
    }

    private static void WriteNamed(
        SmbRequest request, SmbOpen open, FileInformationClass informationClass, in InodeAttributes attributes, string name)
    {
        var nameBytes = name.Length * sizeof(char);
        var isAll = informationClass == FileInformationClass.All;
        var fixedBytes = isAll ? FileAllInformation.FixedBytes : FileNameInformation.FixedBytes;
        var target = InformationResponse.Begin(request, fixedBytes + nameBytes);
        if (isAll) All(open, attributes).Write(target, nameBytes);
        else FileNameInformation.Write(target, nameBytes);
        MemoryMarshal.AsBytes(name.AsSpan()).CopyTo(target[fixedBytes..]);
    }

    private static void WriteFixed(
        SmbRequest request, SmbOpen open, FileInformationClass informationClass, in InodeAttributes attributes)
    {
        var target = InformationResponse.Begin(request, QueryFileClasses.LeastBytes(informationClass));
        switch (informationClass)
        {
            case FileInformationClass.Basic:
                Basic(attributes).Write(target);
                break;
            case FileInformationClass.Standard:
                Standard(open, attributes).Write(target);
                break;
            case FileInformationClass.Compression:
                new FileCompressionInformation(attributes.EndOfFile()).Write(target);
                break;
            case FileInformationClass.NetworkOpen:
                CreateAnswer.Show(attributes).WriteNetworkOpen(target);
                break;
            case FileInformationClass.AttributeTag:
                new FileAttributeTagInformation(attributes.ToSmb(), attributes.ReparseTag()).Write(target);
                break;
            case FileInformationClass.StandardLink:
                var standard = Standard(open, attributes);
                new FileStandardLinkInformation(
                    standard.NumberOfLinks, attributes.ShownLinks(), standard.DeletePending, standard.Directory).Write(target);
                break;
            case FileInformationClass.Id:
                new FileIdInformation(attributes.FileSystemId, attributes.FileId, 0).Write(target);
                break;
            default:
                WriteNumber(target, Number(open, informationClass, attributes));
                break;
        }
    }

    private static ulong Number(SmbOpen open, FileInformationClass informationClass, in InodeAttributes attributes) =>
        informationClass switch
        {
            FileInformationClass.Internal => attributes.FileId,
            FileInformationClass.Ea => attributes.ExtendedAttributeBytes,
            FileInformationClass.Access => (ulong)open.File!.Access,
            FileInformationClass.Position => (ulong)open.Queries.Position,
            FileInformationClass.Mode => open.Queries.Mode,

            // FILE_BYTE_ALIGNMENT: buffers may begin anywhere.
            _ => 0,
        };

    private static void WriteNumber(Span<byte> target, ulong value)
    {
        if (target.Length == FileScalarInformation.ShortBytes) BinaryPrimitives.WriteUInt32LittleEndian(target, (uint)value);
        else BinaryPrimitives.WriteUInt64LittleEndian(target, value);
    }

    private static FileBasicInformation Basic(in InodeAttributes attributes) => new()
    {
        CreationTime = attributes.BirthTime.ToFileTime(),
        LastAccessTime = attributes.AccessTime.ToFileTime(),
        LastWriteTime = attributes.ShownModifyTime().ToFileTime(),
        ChangeTime = attributes.ShownChangeTime().ToFileTime(),
        FileAttributes = attributes.ToSmb(),
    };

    /// <summary>A link that is pending deletion is not counted (MS-FSA 2.1.5.11.27).</summary>
    private static FileStandardInformation Standard(SmbOpen open, in InodeAttributes attributes)
    {
        var isDeletePending = open.File!.Deletion.IsPending;
        var links = attributes.ShownLinks();
        return new FileStandardInformation
        {
            AllocationSize = attributes.AllocationSize(),
            EndOfFile = attributes.EndOfFile(),
            NumberOfLinks = isDeletePending && links > 0 ? links - 1 : links,
            DeletePending = isDeletePending,
            Directory = open.File.IsDirectory,
        };
    }

    private static FileAllInformation All(SmbOpen open, in InodeAttributes attributes) => new()
    {
        Basic = Basic(attributes),
        Standard = Standard(open, attributes),
        IndexNumber = attributes.FileId,
        EaSize = attributes.ExtendedAttributeBytes,
        AccessFlags = (uint)open.File!.Access,
        CurrentByteOffset = open.Queries.Position,
        Mode = open.Queries.Mode,
    };

    /// <summary>Null when the name is gone.</summary>
    private static async ValueTask<string?> ShowNameAsync(
        Open open, FileInformationClass informationClass, CancellationToken cancellation)
    {
        if (informationClass == FileInformationClass.AlternateName) return Alternate(open);
        if (await open.Names.PathAsync(cancellation) is not { } path) return null;

        var shown = SmbPath.ToWire(path);
        if (open.IsStream) shown += ":" + StreamNames.ToWire((await StoredStreamAsync(open, cancellation)).Span);

        // MS-FSCC 2.4.30: relative to the share, without the leading separator that the other classes have (2.4.27).
        return informationClass == FileInformationClass.NormalizedName ? shown : "\\" + shown;
    }

    /// <summary>The name as it is stored, because the client may have written it in another case.</summary>
    private static async ValueTask<ReadOnlyMemory<byte>> StoredStreamAsync(Open open, CancellationToken cancellation)
    {
        var stream = await open.Tree.Streams.FindAsync(open.File, open.StreamName, cancellation);
        return stream.Status == FileStatus.Ok ? stream.ActualName : open.StreamName;
    }

    /// <summary>The root has no name, and so no alternate name either.</summary>
    private static string? Alternate(Open open) =>
        open.Name.IsEmpty ? null : ShortName.Of(open.Name.Span) ?? SmbNames.ToWire(open.Name.Span);
}
