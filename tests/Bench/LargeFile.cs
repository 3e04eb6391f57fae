using System.Diagnostics;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Bench;

/// <summary>Writes or reads one large file that stays, so that a script can change the server in between.</summary>
internal sealed class LargeFile(NfsShare share, string name, LoadSize size)
{
    private const int BlockBytes = 1 << 20;

    /// <summary>In MiB/s, with the commit.</summary>
    public double Write()
    {
        var (content, created) = (new byte[BlockBytes], share.Create(share.Root, name));
        new Random(1).NextBytes(content);
        var file = created.Handle ?? throw new NfsStatusException("CREATE", created.Status);
        var began = Stopwatch.GetTimestamp();
        Run(Nfs3Procedure.Write, (offset, writer) =>
            new WriteArgs { Handle = file.Span, Offset = offset, Count = BlockBytes, Stability = Nfs3Stability.Unstable, Content = content }.Write(writer));
        return share.Commit(file).Status is not Nfs3Status.Ok and var status ? throw new NfsStatusException("COMMIT", status) : RateSince(began);
    }

    /// <summary>In MiB/s.</summary>
    public double Read()
    {
        var file = share.Lookup(share.Root, name).Handle;
        var began = Stopwatch.GetTimestamp();
        Run(Nfs3Procedure.Read, (offset, writer) => new ReadArgs { Handle = file.Span, Offset = offset, Count = BlockBytes }.Write(writer));
        return RateSince(began);
    }

    // The tag is the number of bytes that the reply must have.
    private static void Check(long tag, ReadOnlySpan<byte> result)
    {
        LoadRound.CheckStatus(tag, result);
        if (result.Length < tag) throw new IOException($"A READ of {tag} bytes brought fewer.");
    }

    private double RateSince(long began) => size.Mebibytes / Stopwatch.GetElapsedTime(began).TotalSeconds;

    private void Run(Nfs3Procedure procedure, Action<ulong, Protocol.Wire.XdrWriter> write)
    {
        var pipeline = share.Pipeline(size.Depth);
        for (var block = 0; block < size.Mebibytes; block++)
        {
            pipeline.Drain(size.Depth - 1, Check);
            write((ulong)block * BlockBytes, pipeline.Begin(procedure, procedure == Nfs3Procedure.Read ? BlockBytes : 0, out var start));
            pipeline.End(start);
        }

        pipeline.Drain(0, Check);
    }
}
