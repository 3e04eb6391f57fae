using System.Net;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.RowsBench;

/// <summary>Writes files of 1 to 4 KB over NFS, and prints their bytes.</summary>
internal static class SmallContent
{
    private const int Clients = 10;

    public static async Task WriteAsync(int port, int files)
    {
        var clients = Enumerable.Range(0, Clients).Select(client =>
            Task.Factory.StartNew(() => Write(port, client, files / Clients), default, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        await Console.Out.WriteLineAsync($"{(await Task.WhenAll(clients)).Sum()}");
    }

    private static long Write(int port, int client, int files)
    {
        using var share = NfsShare.Mount(new IPEndPoint(IPAddress.Loopback, port), port, "/files", (uint)client << 28, replyMax: TimeSpan.FromMinutes(2));
        var (folder, random) = (share.MkDir(share.Root, $"folder-{client}").Handle!.Value, new Random(client));
        return Enumerable.Range(0, files).Sum(number =>
        {
            var content = new byte[random.Next(1000, 4001)];
            random.NextBytes(content);
            var status = share.Write(share.Create(folder, $"document-{number:d6}.txt").Handle!.Value, 0, content, Nfs3Stability.FileSync).Status;
            return status == Nfs3Status.Ok ? content.LongLength : throw new NfsStatusException("WRITE", status);
        });
    }
}
