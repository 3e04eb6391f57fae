using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Administration.Api.Transport;
using Gateway.Replication.Tests.Store;
using Gateway.Settings;
using Gateway.Tests.Hosting;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Administration.Api.Transport;

public sealed class ConsoleCertificatesTests
{
    private readonly ManualTime _time = new();
    private string _directory = "";

    [SetUp]
    public void MakeDirectory() => _directory = Directory.CreateTempSubdirectory("nasgate-https").FullName;

    [TearDown]
    public void Clean() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void The_self_made_certificate_outlasts_a_restart_and_is_renewed_with_the_same_key()
    {
        var first = Open(new()).Choose("").TargetCertificate;
        var running = Open(new());
        Assert.That(running.Choose("").TargetCertificate.Thumbprint, Is.EqualTo(first.Thumbprint));
        _time.Advance(TimeSpan.FromDays(790));
        Assert.That(running.Choose("").TargetCertificate.NotAfter, Is.GreaterThan(first.NotAfter));
        Assert.That(KeyFor(running, ""), Is.EqualTo(ClusterKey.FingerprintOf(first)));
    }

    [Test]
    public void A_self_made_certificate_with_a_damaged_signature_is_replaced([Values] bool isFromNetwork)
    {
        var damaged = Choose().RawData;
        damaged[^1] ^= 1;
        File.WriteAllText(Directory.GetFiles(_directory, "*.crt").Single(), PemEncoding.WriteString("CERTIFICATE", damaged));
        var replacement = Choose().RawData;
        Assert.That(replacement, Is.Not.EqualTo(damaged).And.EqualTo(Choose().RawData));

        X509Certificate2 Choose() => isFromNetwork ? Named("nas.local", "10.0.0.5") : Open(new()).Choose("").TargetCertificate;
    }

    [Test]
    public void A_given_certificate_is_for_browsers_and_follows_its_file()
    {
        var file = Path.Combine(_directory, "given.pem");
        Assert.That(() => Open(new(null, file)), Throws.TypeOf<StartException>());
        Write(file, 2);
        var certificates = Open(new(null, file));
        Assert.That((KeyFor(certificates, "nas"), KeyFor(certificates, ClusterKey.ServerName)), Is.EqualTo((KeyOf(2), KeyOf(1))));
        File.WriteAllText(file, "half");
        Assert.That(KeyFor(certificates, "nas"), Is.EqualTo(KeyOf(2)));
        Write(file, 3);
        Assert.That(KeyFor(certificates, "nas"), Is.EqualTo(KeyOf(3)));
    }

    [Test]
    public void One_imported_certificate_outlasts_new_names_and_the_key_stays()
    {
        var imported = DerivedAuthority.Console.Export(ControlDirectory.Secret(), _time.GetUtcNow());
        var ofLoopback = Open(new()).Choose("").TargetCertificate;
        var first = Named("nas.local", "10.0.0.5", "fd00::5", "203.0.113.7");
        Assert.That(((string[])["nas.local", "10.0.0.5", "fd00::5", "203.0.113.7"]).Select(name => first.MatchesHostname(name)), Is.EqualTo([true, true, true, false]));
        Assert.That(Named("nas.local", "10.0.0.5").Thumbprint, Is.EqualTo(first.Thumbprint));

        var renamed = Named("office.local", "192.168.1.2");
        Assert.That(renamed.MatchesHostname("office.local"));
        Assert.That((IsTrusted(first, imported), IsTrusted(renamed, imported)), Is.EqualTo((true, true)));
        Assert.That(ClusterKey.FingerprintOf(renamed), Is.EqualTo(ClusterKey.FingerprintOf(ofLoopback)));
        Assert.That(Open(new()).Choose(ClusterKey.ServerName, isFromNetwork: true).TargetCertificate.Thumbprint, Is.EqualTo(ofLoopback.Thumbprint));
    }

    [TestCase("printer.local", true)]
    [TestCase("10.9.8.7", true)]
    [TestCase("example.org", false)]
    [TestCase("notlocal", false)]
    [TestCase("203.0.113.7", false)]
    [TestCase("2001:db8::1", false)]
    public void The_authority_cannot_vouch_for_the_internet(string name, bool isTrusted)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names, now) = (new CertificateRequest("CN=site", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder(), _time.GetUtcNow());
        if (IPAddress.TryParse(name, out var address)) names.AddIpAddress(address);
        else names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        using var signed = DerivedAuthority.Console.Sign(ControlDirectory.Secret(), request, now.AddDays(-1), now.AddDays(1));
        Assert.That(IsTrusted(signed, DerivedAuthority.Console.Export(ControlDirectory.Secret(), now)), Is.EqualTo(isTrusted));
    }

    [Test]
    public void A_host_name_that_no_certificate_can_have_is_left_out([Values(".local", "a_b.local", "(none).local", "büro.local", "-a.local")] string name) =>
        Assert.That(NameConstraints.Permits(name), Is.False);

    [TestCase(3, "valid")]
    [TestCase(5, "ending")]
    [TestCase(6, "ended")]
    public void A_certificate_of_six_days_is_ending_in_its_last_third(int days, string state)
    {
        using var key = ClusterKey.Of(ControlDirectory.Secret());
        var (file, begins) = (Path.Combine(_directory, "given.pem"), _time.GetUtcNow().AddDays(-days));
        using var made = new CertificateRequest("CN=nas", key, HashAlgorithmName.SHA256).CreateSelfSigned(begins, begins.AddDays(6));
        File.WriteAllText(file, $"{made.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        Assert.That(Open(new(null, file)).ListGiven().Single().State, Is.EqualTo(state));
    }

    private static string KeyOf(byte secret) => ClusterKey.FingerprintOf(ControlDirectory.Secret(secret));

    private static string KeyFor(ConsoleCertificates certificates, string name) => ClusterKey.FingerprintOf(certificates.Choose(name).TargetCertificate);

    private bool IsTrusted(X509Certificate2 certificate, string authority)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            VerificationTime = _time.GetUtcNow().UtcDateTime,
        };
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(authority);
        return chain.Build(certificate);
    }

    private X509Certificate2 Named(string name, params string[] addresses)
    {
        var certificates = Open(new());
        certificates.Names = () => new ConsoleNames([name], addresses.Select(IPAddress.Parse));
        return certificates.Choose("", isFromNetwork: true).TargetCertificate;
    }

    private ConsoleCertificates Open(HttpsOptions https) =>
        new(LocalGateway.Options(_directory) with { Https = https }, ControlDirectory.Secret(), _time, NullLogger.Instance);

    private void Write(string file, byte secret)
    {
        using var made = SelfMadeCertificate.Open($"{file}.{secret}", ControlDirectory.Secret(secret), _time.GetUtcNow(), Assert.Fail);
        File.WriteAllText(file, $"{made.ExportCertificatePem()}\n{made.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch.AddDays(secret));
    }
}
