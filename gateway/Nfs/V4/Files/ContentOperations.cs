using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Nfs.V4.State;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Files;

/// <summary>COMMIT, READ, READLINK and WRITE: RFC 8881 §18.3, §18.22, §18.24 and §18.32. Rights are checked as in version 3.</summary>
internal static class ContentOperations
{
    /// <summary>The end of the file, and the length.</summary>
    private const int ReadHeadBytes = 8;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Nfs4Status> ReadAsync(Compound compound)
    {
        var (args, at, inode) = (Read4Args.Read(ref compound.Input), compound.Current.At, compound.Current.Inode);
        if (await Stateids.CheckUseAsync(compound, compound.Current, args.Stateid, ShareAccess.Read) is var refusal and not Nfs4Status.Ok)
            return refusal;

        // An offset beyond the largest file is beyond the end of any file.
        var offset = (long)Math.Min(args.Offset, FileSystemLimits.FileBytesMax);
        var count = (int)Math.Min(args.Count, Nfs4Protocol.TransferBytesMax);

        // With room for the padding and for the results that follow, so that the content is not copied again.
        var result = compound.Output.GetMemory(ReadHeadBytes + count + Nfs4Arguments.SmallResultBytes);
        var read = await at.Tree.Reader.ReadAsync(
            inode, offset, result.Slice(ReadHeadBytes, count), at.Caller, DataAccess.OwnerOverride, compound.Call.Aborted);
        if (read.Status != FileStatus.Ok) return read.Status.ToNfs4OfFile(read.Attributes?.Type);
        BinaryPrimitives.WriteUInt32BigEndian(result.Span, read.EndOfFile ? 1u : 0u);
        BinaryPrimitives.WriteInt32BigEndian(result.Span[sizeof(uint)..], read.Bytes);
        compound.Output.Advance(ReadHeadBytes + read.Bytes);
        compound.Output.PadSince(0);
        return Nfs4Status.Ok;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Nfs4Status> WriteAsync(Compound compound)
    {
        var (args, at, inode) = (Write4Args.Read(ref compound.Input), compound.Current.At, compound.Current.Inode);
        if (await Stateids.CheckUseAsync(compound, compound.Current, args.Stateid, ShareAccess.Write) is var refusal and not Nfs4Status.Ok)
            return refusal;
        if (args.Offset > (ulong)(FileSystemLimits.FileBytesMax - args.Content.Length)) return Nfs4Status.FileTooBig;
        var written = await at.Tree.Writer.WriteAsync(
            inode, (long)args.Offset, new ReadOnlySequence<byte>(args.Content), (WriteStability)args.Stability, at.Caller,
            DataAccess.OwnerOverride);
        if (written.Status != FileStatus.Ok) return written.Status.ToNfs4OfFile(written.File.After?.Type);
        new Write4Res((uint)written.Bytes, (uint)written.Stability, written.Verifier).Write(compound.Output);
        return Nfs4Status.Ok;
    }

    // Makes the whole file durable, whatever the range.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Nfs4Status> CommitAsync(Compound compound)
    {
        var (offset, count, at) = (compound.Input.ReadUInt64(), compound.Input.ReadUInt32(), compound.Current.At);
        if (count > ulong.MaxValue - offset) return Nfs4Status.Invalid;
        var done = await at.Tree.Writer.CommitAsync(compound.Current.Inode, at.Caller);
        compound.Output.WriteUInt64(done.Verifier);
        return done.Status.ToNfs4OfFile(done.File.After?.Type);
    }

    public static async ValueTask<Nfs4Status> ReadLinkAsync(Compound compound)
    {
        var place = compound.Current;
        if (!place.IsInVolume) return Nfs4Status.WrongType;
        var found = await place.Tree.Links.ReadAsync(place.Inode, place.At.Caller, compound.Call.Aborted);
        compound.Output.WriteOpaque(found.Target.Span);
        return found.Status != FileStatus.Ok && found.Attributes?.Type is not (null or InodeType.SymbolicLink)
            ? Nfs4Status.WrongType
            : found.Status.ToNfs4();
    }
}
