using System.Buffers;
using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Puts the bytes of a synchronous write where the rows of the file can refer to them: a small write becomes inline rows, a larger
/// one a slice. Thread-safe.
/// </summary>
internal sealed class WritePlacement(IVolumeStore store, VolumeContext volume, FileTreeOptions options, Settler settler)
{
    /// <summary>True when a write of this length is stored inline.</summary>
    public bool IsInline(long length, in Inode inode) =>
        length <= options.InlineBytesMax && settler.TakesInline
        && inode.InlineBytes < (ulong)options.InlineBytesPerFileMax;

    /// <summary>Stores the bytes. Returns the mutation that makes them part of the file; null when they could not be stored.</summary>
    public async ValueTask<(FileStatus Status, AttachMutation? Mutation)> PlaceAsync(
        InodeId inode, long offset, ReadOnlySequence<byte> bytes, IPayloadSource? source, bool inline, ulong epoch,
        WriteTerms terms, CancellationToken cancellation)
    {
        var fragments = new FragmentList();
        fragments.Add(new Fragment(offset, (int)bytes.Length, 0));
        SliceRef? slice = null;
        if (!inline)
        {
            var written = await WriteSliceAsync(inode, bytes, source, cancellation);
            if (written.Outcome != StoreOutcome.Ok) return (StoreStatus.Of(written.Outcome), null);
            slice = written.Slice;
        }

        var attach = new AttachMutation(volume, inode, fragments, terms.Author)
        {
            Slice = slice,
            Inline = inline ? Contiguous(bytes) : default,
            Epoch = epoch,
            ClearsPrivileges = terms.ClearsPrivileges,
            Kept = terms.Kept,
        };
        return (FileStatus.Ok, attach);
    }

    private async ValueTask<SliceWriteResult> WriteSliceAsync(
        InodeId inode, ReadOnlySequence<byte> bytes, IPayloadSource? source, CancellationToken cancellation)
    {
        if (bytes.IsSingleSegment) return await store.WriteContentAsync(inode, bytes.First, source, cancellation);

        var length = (int)bytes.Length;
        var rented = ArrayPool<byte>.Shared.Rent(length);
        bytes.CopyTo(rented);
        var written = await store.WriteContentAsync(inode, rented.AsMemory(0, length), null, cancellation);
        ArrayPool<byte>.Shared.Return(rented);
        return written;
    }

    private static ReadOnlyMemory<byte> Contiguous(ReadOnlySequence<byte> bytes) =>
        bytes.IsSingleSegment ? bytes.First : bytes.ToArray();
}
