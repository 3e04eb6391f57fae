using System.Diagnostics;
using System.Net;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.RowsBench;

/// <summary>An NFS client that reads and rewrites random <see cref="GeneratedFiles"/> until its input ends, and prints its longest wait.</summary>
internal static class ScatteredChanges
{
    public static void Run(int port, int files)
    {
        // Each run takes other files, which are not in the cache yet.
        var random = new Random(Environment.ProcessId);
        using var share = NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, port), port, "/files", (uint)random.Next(), replyMax: TimeSpan.FromMinutes(2));
        var (top, ended, waits) = (share.Lookup(share.Root, "many").Handle, Task.Run(Console.In.ReadToEnd), new List<double>());
        var clock = Stopwatch.StartNew();
        share.GetStatistics();
        var statistics = clock.Elapsed.TotalMilliseconds;
        do
        {
            var number = random.Next(files);
            clock.Restart();
            var file = share.Lookup(share.Lookup(top, GeneratedFiles.DirectoryName(number)).Handle, GeneratedFiles.FileName(number)).Handle;
            if (share.Read(file, 0, 100).Status is not Nfs3Status.Ok and var unread) throw new NfsStatusException("READ", unread);
            if (share.Write(file, 0, "a changed line of a text"u8, Nfs3Stability.FileSync).Status is not Nfs3Status.Ok and var status)
                throw new NfsStatusException("WRITE", status);
            waits.Add(clock.Elapsed.TotalMilliseconds);
        }
        while (!ended.IsCompleted);

        waits.Sort();
        Console.WriteLine($"df {statistics:N0} ms; {waits.Count:N0} changes: median {waits[waits.Count / 2]:N1} ms, longest {waits[^1]:N0} ms");
    }
}
