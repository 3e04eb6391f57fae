using System.Diagnostics;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Bench;

/// <summary>Copies a local directory, one file at a time. As with <c>cp</c> on a mount, each file is durable before the next begins.</summary>
internal sealed class TreeCopy(NfsShare share, int depth)
{
    private const int BlockBytes = 1 << 20;

    private readonly CallPipeline _pipeline = share.Pipeline(depth);
    private readonly byte[] _block = new byte[BlockBytes];

    /// <summary>In files a second.</summary>
    public double Run(string source, string name)
    {
        var began = Stopwatch.GetTimestamp();
        return CopyDirectory(new DirectoryInfo(source), share.Root, name) / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    private int CopyDirectory(DirectoryInfo source, Nfs3Handle parent, string name)
    {
        var made = share.MkDir(parent, name);
        var directory = made.Handle ?? throw new NfsStatusException("MKDIR", made.Status);
        var files = source.GetFiles();
        foreach (var file in files) CopyFile(file, directory);
        return files.Length + source.GetDirectories().Sum(child => CopyDirectory(child, directory, child.Name));
    }

    private void CopyFile(FileInfo source, Nfs3Handle directory)
    {
        var created = share.Create(directory, source.Name);
        var file = created.Handle ?? throw new NfsStatusException("CREATE", created.Status);
        // Linux saves the COMMIT of a file that fits into one WRITE.
        var stability = source.Length <= BlockBytes ? Nfs3Stability.FileSync : Nfs3Stability.Unstable;
        using var content = source.OpenRead();
        for (var offset = 0UL; content.Read(_block) is > 0 and var count; offset += (uint)count)
        {
            _pipeline.Drain(depth - 1, LoadRound.CheckStatus);
            new WriteArgs { Handle = file.Span, Offset = offset, Count = (uint)count, Stability = stability, Content = _block.AsSpan(0, count) }
                .Write(_pipeline.Begin(Nfs3Procedure.Write, 0, out var start));
            _pipeline.End(start);
        }

        _pipeline.Drain(0, LoadRound.CheckStatus);
        if (stability == Nfs3Stability.Unstable && share.Commit(file).Status is not Nfs3Status.Ok and var status)
            throw new NfsStatusException("COMMIT", status);
    }
}
