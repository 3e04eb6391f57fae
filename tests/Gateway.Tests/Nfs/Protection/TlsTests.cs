using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Administration.Api.Transport;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Wire;
using Gateway.Settings;
using Gateway.Telemetry.Metrics;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Nfs.Protection;

public sealed class TlsTests : ProtectionFixture
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly string Authority = DerivedAuthority.Nfs.Export(ControlDirectory.Secret(), Now);

    private int _writes;

    [TestCase("127.0.0.1", "")]
    [TestCase("files.corp.test", "sunrpc")]
    [TestCase("nas.lan", "sunrpc")]
    public async Task The_default_certificate_has_the_names_and_ALPN_is_optional(string name, string protocol)
    {
        Present(new NfsTlsOptions { Names = ["nas.lan"] });
        Table.Replace([Export("sys", "required")]);
        Assert.That(await TryAsync(Plain, Root), Is.EqualTo(RpcAuthStatus.TooWeak));
        await Plain.Socket.StartTlsAsync(Authority, tls => (tls.TargetHost, tls.ApplicationProtocols) = (name, protocol == "" ? null : [new("h2"), new(protocol)]));
        Assert.That((await TryAsync(Plain, Root), $"{Plain.Socket.Tls!.NegotiatedApplicationProtocol}"), Is.EqualTo((RpcAuthStatus.Ok, protocol)));
    }

    [Test]
    public async Task A_ticket_does_not_replace_TLS_and_works_inside_it()
    {
        Table.Replace([Export("krb5p", "required")]);
        var ann = await LogOnAsync(RpcGssProtection.Privacy);
        Assert.That(await TryAsync(ann, Root), Is.EqualTo(RpcAuthStatus.TooWeak));
        await ann.Socket.StartTlsAsync(Authority);
        Assert.That(await TryAsync(ann, Root), Is.EqualTo(RpcAuthStatus.Ok));
    }

    [Test]
    public async Task Records_arrive_byte_by_byte_and_no_session_ticket_leaves()
    {
        using var below = new Trickle(Plain.Socket.Socket);
        await Plain.Socket.StartTlsAsync(Authority, below: below);
        await Plain.Socket.SendAsync(RpcSocket.Marked(RpcSocket.Call(1, ProbeProgram.ProgramNumber, 3, ProbeProgram.Null)));
        await Eventually.HoldsAsync(() => Plain.Socket.Socket.Available > 0);

        // A record adds its header, its type and its tag.
        Assert.That(Plain.Socket.Socket.Available, Is.EqualTo(RecordMark.Bytes + RpcReply.AcceptedBytes + 5 + 1 + 16));
        Assert.That((await Plain.Socket.ReplyAsync()).Header.Succeeded);
        await Plain.Socket.Tls!.ShutdownAsync();
        await Eventually.HoldsAsync(() => Host.Handler.OpenConnections == 0);
    }

    [Test]
    public async Task Calls_of_all_sizes_survive_a_full_socket()
    {
        var random = new Random(1);
        var texts = Enumerable.Range(0, 200).Select(at => RandomNumberGenerator.GetBytes(random.Next(at % 8 == 0 ? 1 << 20 : 20_000))).ToList();
        await Plain.Socket.StartTlsAsync(Authority);
        var sending = Task.Run(async () =>
        {
            foreach (var (at, text) in texts.Index())
                await Plain.Socket.SendAsync(RpcSocket.Marked(RpcSocket.Call((uint)at, ProbeProgram.ProgramNumber, 3, ProbeProgram.EchoLater, text)));
        });
        await Eventually.HoldsAsync(() => sending.IsCompleted || Host.Memory.Replies.Used > 4 << 20);
        foreach (var _ in texts)
        {
            var (header, results) = await Plain.Socket.ReplyAsync();
            Assert.That(results, Is.EqualTo(texts[(int)header.Xid]));
        }

        await sending;
    }

    [Test]
    public async Task A_call_in_clear_after_the_probe_never_runs([Values("with", "after", "inside")] string when)
    {
        var call = RpcSocket.Marked(RpcSocket.Call(1, ProbeProgram.ProgramNumber, 3, ProbeProgram.Null));
        if (when == "after") await Plain.Socket.ProbeAsync();
        if (when == "inside") await Plain.Socket.StartTlsAsync(Authority);
        Plain.Socket.Socket.Send(when == "with" ? [.. TlsClient.Probe(), .. call] : call);
        await Eventually.HoldsAsync(() => Host.Handler.OpenConnections == 0);
        Assert.That(Host.Metrics.CountersOf("probe").RequestsTotal, Is.Zero);
    }

    [Test]
    public async Task A_probe_is_only_for_NULL_and_only_once([Values] bool isSecond)
    {
        if (isSecond) await Plain.Socket.StartTlsAsync(Authority);
        await Plain.Socket.SendAsync(TlsClient.Probe(isSecond ? 0u : 1u));
        Assert.That((await Plain.Socket.ReplyAsync()).Header.AuthStatus, Is.EqualTo(RpcAuthStatus.BadCredential));
    }

    [Test]
    public async Task An_old_version_or_another_protocol_is_refused([Values] bool isOld)
    {
        await Assert.CatchAsync(() => Plain.Socket.StartTlsAsync(Authority, tls =>
            (tls.EnabledSslProtocols, tls.ApplicationProtocols) = (isOld ? SslProtocols.Tls12 : SslProtocols.None, [new(isOld ? "sunrpc" : "h2")])));
        await Eventually.HoldsAsync(() => !Advice.IsEmpty);
        Assert.That(Advice.Single(), Does.Contain(isOld ? "unsupported protocol" : "no application protocol"));
    }

    [Test]
    public async Task Handshakes_are_bounded_in_time_and_for_each_address()
    {
        await RestartAsync(new RpcLimits { HandshakeMax = TimeSpan.FromMilliseconds(50) });
        await Plain.Socket.ProbeAsync();
        Assert.That(await Plain.Socket.ReceiveAsync(), Is.Null);

        await RestartAsync(new RpcLimits { AddressHandshakesMax = 2, HandshakeMax = TimeSpan.FromHours(1) });
        for (var count = 0; count < 5; count++) await (await ConnectAsync()).Socket.SendAsync(TlsClient.Probe());
        await Eventually.HoldsAsync(() => Host.Metrics.RpcRefusalsOf(RpcRefusal.Handshake) == 3);
        using var other = await Host.ConnectAsync(IPAddress.Parse("127.0.0.2"));
        await other.StartTlsAsync(Authority);
        Assert.That(await TryAsync(Plain, Root), Is.EqualTo(RpcAuthStatus.Ok));
    }

    [TestCase("trusted", null)]
    [TestCase("none", null)]
    [TestCase("foreign", "unable to get local issuer")]
    [TestCase("expired", "expired")]
    [TestCase("revoked", "revoked")]
    public async Task Only_a_certificate_of_the_authority_counts(string kind, string? refusal)
    {
        using X509Certificate2 authority = Issue("ours"), foreign = Issue("theirs"), own = Issue("ws1", kind == "foreign" ? foreign : authority, kind == "expired" ? -1 : 1);
        Present(new NfsTlsOptions(ClientAuthorityFile: Save(authority.ExportCertificatePem())));
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(own);
        if (kind == "revoked")
            Save($"{authority.ExportCertificatePem()}\n{PemEncoding.WriteString("X509 CRL", list.Build(authority, 1, Now.AddDays(1), HashAlgorithmName.SHA256, null, Now.AddDays(-1)))}");

        Table.Replace([Export("sys", "certificate")]);
        await Plain.Socket.StartTlsAsync(Authority, tls => tls.ClientCertificates = kind == "none" ? null : [own]);
        if (refusal is null)
        {
            Assert.That(await TryAsync(Plain, Root), Is.EqualTo(kind == "none" ? RpcAuthStatus.TooWeak : RpcAuthStatus.Ok));
            return;
        }

        await Eventually.HoldsAsync(() => Host.Handler.OpenConnections == 0);
        Assert.That(Advice.Single(), Does.Contain(refusal));
    }

    [Test]
    public async Task A_given_certificate_is_reloaded_unless_it_is_broken()
    {
        Assert.That(() => Present(new NfsTlsOptions(Save("broken"))), Throws.TypeOf<StartException>().With.Message.Contains("--nfs-cert"));
        Assert.That(() => Present(new NfsTlsOptions(ClientAuthorityFile: Save(""))), Throws.TypeOf<StartException>());
        using X509Certificate2 authority = Issue("ours"), first = Issue("first", authority), second = Issue("second", authority);
        Present(new NfsTlsOptions(Save(WithKey(first))));
        foreach (var (content, name) in new[] { (WithKey(first), "first"), (WithKey(second), "second"), ("broken", "second") })
        {
            Save(content);
            var client = await ConnectAsync();
            await client.Socket.StartTlsAsync(authority.ExportCertificatePem(), tls => tls.TargetHost = name);
            Assert.That(await TryAsync(client, Root), Is.EqualTo(RpcAuthStatus.Ok));
        }

        static string WithKey(X509Certificate2 one) => $"{one.ExportCertificatePem()}\n{one.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}";
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? authority = null, int days = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(authority is null, false, 0, true));
        return authority is null
            ? request.CreateSelfSigned(Now.AddDays(-9), Now.AddDays(9))
            : request.Create(authority, Now.AddDays(-2), Now.AddDays(days), [1, 2]).CopyWithPrivateKey(key);
    }

    private string Save(string content)
    {
        var file = Path.Combine(Control.Path, "given.pem");
        File.WriteAllText(file, content);
        File.SetLastWriteTimeUtc(file, Now.UtcDateTime.AddSeconds(++_writes));
        return file;
    }

    private sealed class Trickle(Socket socket) : NetworkStream(socket)
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            for (var at = 0; at < buffer.Length; at++) await base.WriteAsync(buffer.Slice(at, 1), cancellationToken);
        }
    }
}
