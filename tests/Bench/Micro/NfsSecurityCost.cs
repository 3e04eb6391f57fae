using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Gateway.Cli.Processes;
using Gateway.Protocol.Kerberos;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Nfs;
using Gateway.Tests.Nfs.Rpc;
using static Gateway.Tests.Nfs.NfsConnection;

namespace Gateway.Bench.Micro;

/// <summary>The rates of krb5, krb5i, krb5p and TLS as shares of that of AUTH_SYS in clear, against a gateway with three nodes.</summary>
/// <remarks>All take turns in each round, in a random order. A figure is the median of the rounds' ratios, with its quartiles.</remarks>
internal sealed class NfsSecurityCost : ApiFixture
{
    private const int Rounds = 20;
    private const int WarmUpRounds = 5;
    private const int Long = 1 << 20;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(120);
    private static readonly string[] Kinds = ["sys", "krb5", "krb5i", "krb5p", "tls"];

    [Test]
    public async Task Ratios()
    {
        await AskAsync("PATCH exports?path=/files", new { security = Kinds[..^1] });
        await AskAsync("POST users", new { name = "eve", password = Password, uid = 2001 });
        await AskAsync("PUT domain/keytab", new { keytab = Keytab.Write([TestRealm.Key]), plain = true });
        using var root = await ConnectAsync(0);
        root.Credentials = RootUser;
        var top = (await root.MkDirAsync((await root.MountAsync("/files")).Handle, "load", 0x1FF)).Handle!.Value;
        var file = (await root.CreateAsync(top, "f", attributes: new Nfs3SetAttributes { Mode = 0x1B6 })).Handle!.Value;
        await root.WriteAsync(file, 0, RandomNumberGenerator.GetBytes(Long));
        var (clients, made) = (new List<NfsLoadClient>(), 0);
        for (var kind = 0; kind < Kinds.Length; kind++) clients.Add(new NfsLoadClient(await ConnectAsync(kind)));

        TestContext.Out.WriteLine($"| calls | under way | sys, calls/s | {string.Join(" | ", Kinds[1..])} |");
        Compare(clients, "read 1 MiB", Nfs3Procedure.Read, 4, Read(Long));
        foreach (var depth in new[] { 1, 16 })
        {
            Compare(clients, "GETATTR", Nfs3Procedure.GetAttr, depth, Same(Handle(file)));
            Compare(clients, "read 4 KiB", Nfs3Procedure.Read, depth, Read(4096));
        }

        Compare(clients, "create", Nfs3Procedure.Create, 16, () => CreateArguments(top, $"{made++}", Nfs3CreateMode.Guarded));
        Compare(clients, "durable write 4 KiB", Nfs3Procedure.Write, 16, Write(4096));
        Compare(clients, "durable write 1 MiB", Nfs3Procedure.Write, 4, Write(Long));
        foreach (var client in clients) client.Dispose();

        static Func<byte[]> Same(byte[] arguments) => () => arguments;
        Func<byte[]> Read(uint count) => Same(Encode(writer => new ReadArgs { Handle = file.Span, Offset = 0, Count = count }.Write(writer)));
        Func<byte[]> Write(int count) => Same(Encode(writer => new WriteArgs
        {
            Handle = file.Span,
            Offset = 0,
            Count = (uint)count,
            Stability = Nfs3Stability.FileSync,
            Content = RandomNumberGenerator.GetBytes(count),
        }.Write(writer)));
    }

    protected override Task RunGatewayAsync(CancellationToken stopping) => UpProcess.RunAsync(Options, nodeCount: 3, witness: false, stopping);

    private static void Compare(List<NfsLoadClient> clients, string name, Nfs3Procedure procedure, int depth, Func<byte[]> arguments)
    {
        var (rounds, random) = (new List<double[]>(), new Random(1));
        for (var round = 0; round < WarmUpRounds + Rounds; round++)
        {
            var rates = new double[clients.Count];
            foreach (var kind in Enumerable.Range(0, clients.Count).OrderBy(_ => random.Next()))
                rates[kind] = clients[kind].Measure(procedure, arguments, depth, Turn);
            if (round >= WarmUpRounds) rounds.Add(rates);
        }

        var cells =
            from kind in Enumerable.Range(1, clients.Count - 1)
            let ratios = rounds.Select(rates => rates[kind] / rates[0])
            select $"{Quantile.Median(ratios):F2} ({Quantile.Of(ratios, 0.25):F2}–{Quantile.Of(ratios, 0.75):F2})";
        TestContext.Out.WriteLine($"| {name} | {depth} | {Quantile.Median(rounds.Select(rates => rates[0])):N0} | {string.Join(" | ", cells)} |");
    }

    private async Task<NfsConnection> ConnectAsync(int kind)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, Options.NfsPort);
        var connection = new NfsConnection(new RpcSocket(socket), RpcCredentials.Sys(2001, 2001, [], "client"));
        if (Kinds[kind] == "tls") await connection.Socket.StartTlsAsync($"{(await AskAsync("GET nfs-certificate"))["pem"]}");
        else if (kind > 0) Assert.That(await (connection.Gss = new GssClient(new TestTicket("eve"), (RpcGssProtection)kind)).LogOnAsync(connection.Socket));
        return connection;
    }
}
