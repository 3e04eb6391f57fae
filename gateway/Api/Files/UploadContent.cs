using System.Buffers;
using Gateway.FileSystem;

namespace Gateway.Api.Files;

/// <summary>
/// Writes the body of a request into a file. Each piece is kept until it is durable, so it can be written again after a stall or a new
/// epoch. Unstable writes could not: the client sends nothing twice.
/// </summary>
internal static class UploadContent
{
    private const int PieceBytes = 1 << 20;

    /// <summary>The number of pieces written concurrently, so that they share flushes on the nodes.</summary>
    private const int PiecesMax = 6;

    public static async Task ReceiveAsync(ApiCall call, PatientVisit visit, InodeId file)
    {
        using var transfer = new Transfer(call.Http);
        var writes = new Queue<Task>();
        try
        {
            for (long offset = 0; ; offset += PieceBytes)
            {
                if (writes.Count == PiecesMax) await writes.Dequeue();

                var piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
                var count = await transfer.ReceiveAsync(piece.AsMemory(0, PieceBytes));
                writes.Enqueue(WriteAsync(call, visit, file, offset, new ArraySegment<byte>(piece, 0, count)));
                if (count < PieceBytes) break;
            }

            while (writes.TryDequeue(out var write)) await write;
        }
        finally
        {
            // Writes remain only after a failure. That failure is reported, and the file is removed once they have ended.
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
