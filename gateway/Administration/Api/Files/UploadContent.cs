using System.Buffers;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// Writes the body of a request into a file. Each piece is kept until it is durable, so it can be written again after a stall or a new
/// epoch. Unstable writes could not: the client sends nothing twice.
/// </summary>
internal static class UploadContent
{
    private const int PieceBytes = 1 << 20;

    /// <summary>The number of pieces written concurrently, so that they share flushes on the nodes.</summary>
    private const int PiecesMax = 6;

    /// <param name="offset">Where the body belongs in the file.</param>
    /// <param name="size">Where it must end at the latest.</param>
    /// <returns>Where it has ended.</returns>
    public static async Task<long> ReceiveAsync(ApiCall call, PatientVisit visit, InodeId file, long offset, long size)
    {
        using var transfer = new Transfer(call.Http);
        var writes = new Queue<Task>();
        try
        {
            for (var count = PieceBytes; count == PieceBytes; offset += count)
            {
                if (writes.Count == PiecesMax) await writes.Dequeue();

                var piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
                count = await transfer.ReceiveAsync(piece.AsMemory(0, PieceBytes));
                if (count > size - offset) throw ApiException.Invalid($"the content goes beyond the size of {size} bytes");

                writes.Enqueue(WriteAsync(call, visit, file, offset, new ArraySegment<byte>(piece, 0, count)));
            }

            while (writes.TryDequeue(out var write)) await write;
            return offset;
        }
        finally
        {
            // Writes remain only after a failure. That failure is reported once they have ended.
            await Task.WhenAll(writes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task WriteAsync(ApiCall call, PatientVisit visit, InodeId file, long offset, ArraySegment<byte> piece)
    {
        var bytes = new ReadOnlySequence<byte>(piece);
        var status = await visit.RunAsync(
            async now => (await now.Tree.Writer.WriteAsync(
                file, offset, bytes, WriteStability.FileSync, now.Caller, DataAccess.CheckedAtOpen, null, now.Aborted)).Status,
            call.Aborted);
        ArrayPool<byte>.Shared.Return(piece.Array!);
        ApiException.Require(status, call["path"]);
    }
}
