using System.Diagnostics;
using System.Globalization;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Bench;

/// <summary>
/// What one durable write of 4 KiB takes, when nothing else is asked for, beside flushes of the same disk without a server. Both take turns.
/// The writes of a round are more than a journal segment holds and than a file keeps in rows, so segments change and settling runs.
/// </summary>
internal sealed class SingleWrites(Target target, string directory, int rounds)
{
    private const int WritesPerRound = 5000;
    private const int FlushesPerRound = 1000;
    private const int WriteBytes = 4 << 10;
    private const int FileBytes = 64 << 20;
    private const int BlockBytes = 1 << 20;
    private const double MedianMax = 2;
    private const double TailMax = 5;

    private readonly byte[] _content = new byte[BlockBytes];
    private readonly Random _random = new(1);

    /// <summary>Returns false when a target is missed.</summary>
    public bool Run(TextWriter output, uint firstXid)
    {
        using var share = target.Mount(firstXid);
        using var disk = new DiskFlushes(directory);
        using var bare = BareServer.Start(directory).Mount(firstXid);
        _random.NextBytes(_content);
        var name = string.Create(CultureInfo.InvariantCulture, $"single.{firstXid}");
        var created = share.Create(share.Root, name);
        var file = created.Handle ?? throw new NfsStatusException("CREATE", created.Status);
        for (var offset = 0; offset < FileBytes; offset += BlockBytes) Write(share, file, offset, BlockBytes);
        var flushes = new List<TimeSpan>();
        var writes = new List<TimeSpan>();
        var least = new List<TimeSpan>();
        TimeWrites(share, file);
        for (var round = 0; round < rounds; round++)
        {
            flushes.AddRange(disk.Run(FlushesPerRound));
            writes.AddRange(TimeWrites(share, file));
            least.AddRange(TimeWrites(bare, file));
        }

        share.Remove(share.Root, name);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"the bare server:         median {At(least, 0.5):0.00} ms, 99th percentile {At(least, 0.99):0.00} ms"));
        return Report(output, flushes, writes);
    }

    private static bool Report(TextWriter output, List<TimeSpan> flushes, List<TimeSpan> writes)
    {
        var (flush, write, slow) = (At(flushes, 0.5), At(writes, 0.5), At(writes, 0.99));
        var isMet = write / flush <= MedianMax && slow / write <= TailMax;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"second of three flushes: median {flush:0.00} ms, 99th percentile {At(flushes, 0.99):0.00} ms"));
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"one durable write:       median {write:0.00} ms ({write / flush:0.0}x), 99th percentile {slow:0.00} ms ({slow / write:0.0}x its median)"));
        output.WriteLine($"at most {MedianMax}x the flush, and {TailMax}x the median: {(isMet ? "met" : "MISSED")}");
        return isMet;
    }

    private static double At(List<TimeSpan> times, double share) => Quantile.Of(times.Select(time => time.TotalMilliseconds), share);

    private List<TimeSpan> TimeWrites(NfsShare share, in Nfs3Handle file)
    {
        var took = new List<TimeSpan>(WritesPerRound);
        for (var i = 0; i < WritesPerRound; i++)
        {
            var began = Stopwatch.GetTimestamp();
            Write(share, file, _random.Next(FileBytes / WriteBytes) * WriteBytes, WriteBytes);
            took.Add(Stopwatch.GetElapsedTime(began));
        }

        return took;
    }

    private void Write(NfsShare share, in Nfs3Handle file, int offset, int count)
    {
        var written = share.Write(file, (ulong)offset, _content.AsSpan(0, count), Nfs3Stability.FileSync);
        if (written.Status != Nfs3Status.Ok) throw new NfsStatusException("WRITE", written.Status);
    }
}
