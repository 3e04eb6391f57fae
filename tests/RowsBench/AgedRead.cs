using System.Diagnostics;
using System.Net;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.RowsBench;

/// <summary>Reads the file <c>/aged</c> and a new one of its size by turns, one call at a time. The kernel client is too slow to show a difference.</summary>
internal static class AgedRead
{
    private const int CallBytes = 1 << 20;
    private const int Rounds = 5;

    public static void Run(int port)
    {
        using var share = NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, port), port, "/files", 1, replyMax: TimeSpan.FromMinutes(2));
        var (aged, fresh) = (share.Lookup(share.Root, "aged").Handle, share.Create(share.Root, "fresh").Handle!.Value);
        var (size, content) = (share.GetAttributes(aged).Attributes!.Value.Size, new byte[CallBytes]);
        new Random(1).NextBytes(content);
        for (var offset = 0UL; offset < size; offset += CallBytes) Check("WRITE", share.Write(fresh, offset, content, Nfs3Stability.Unstable).Status);
        Check("COMMIT", share.Commit(fresh).Status);
        var median = Enumerable.Range(0, Rounds).Select(_ => (Aged: RateOf(aged), Fresh: RateOf(fresh))).OrderBy(one => one.Aged / one.Fresh).ElementAt(Rounds / 2);
        Console.WriteLine($"sequential read: {median.Aged:N0} MiB/s, {median.Aged / median.Fresh:N2} of a fresh file");

        double RateOf(Nfs3Handle file)
        {
            var clock = Stopwatch.StartNew();
            for (var offset = 0UL; offset < size; offset += CallBytes) Check("READ", share.Read(file, offset, CallBytes).Status);
            return (size >> 20) / clock.Elapsed.TotalSeconds;
        }
    }

    private static void Check(string call, Nfs3Status status)
    {
        if (status != Nfs3Status.Ok) throw new NfsStatusException(call, status);
    }
}
