using System.Net;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>Issues, renews and revokes the certificates of machines (ADR 33).</summary>
internal sealed class MachineAuthority : IDisposable
{
    public static readonly TimeSpan CertificateLife = TimeSpan.FromDays(365);

    /// <summary>Early, so that a machine can be switched off for most of a year and still have valid certificates.</summary>
    public static readonly TimeSpan RenewedAfter = TimeSpan.FromDays(60);

    /// <summary>What to do at the end of the authority. A recovery creates a new one.</summary>
    public const string EndAdvice =
        "stop all machines, run nasgate recover --from NAME on one that has all data, and let the others join again";

    private static readonly TimeSpan AuthorityLife = TimeSpan.FromDays(30 * 365);

    private readonly LinkAuthority _authority;

    private MachineAuthority(LinkAuthority authority, AuthorityRecord record)
    {
        (_authority, Record) = (authority, record);

        // Any one machine renews for all, by its own clock.
        authority.Backdates = true;
    }

    public DateTimeOffset Begins => _authority.Begins;

    public DateTimeOffset Ends => _authority.Expires;

    public AuthorityRecord Record { get; }

    public static MachineAuthority Create(ClusterSecret secret, DateTimeOffset now)
    {
        var authority = LinkAuthority.Make(secret.Cluster, now, AuthorityLife);
        var sealedKey = SealedKeys.Seal(authority.ExportKeyPem(), secret);
        return new MachineAuthority(authority, new AuthorityRecord(authority.CertificatePem, sealedKey));
    }

    /// <exception cref="CertificateException">The key was sealed under another secret, or does not belong to the certificate.</exception>
    public static MachineAuthority Open(AuthorityRecord record, ClusterSecret secret) =>
        new(LinkAuthority.Read(record.Certificate, SealedKeys.Open(record.SealedKey, secret)), record);

    /// <summary>Issues all certificates that a machine needs. A witness gets none for a gateway.</summary>
    /// <param name="earlier">What was issued for this key before; null if nothing was.</param>
    public IssuedRecord Issue(MachineRecord machine, PublicKey key, IssuedRecord? earlier, DateTimeOffset now)
    {
        var certificates = new Dictionary<string, X509Certificate2>
        {
            [CertificateFiles.Machine] =
                _authority.Sign(MachineCertificate.Request(_authority.Cluster, machine, key), now, CertificateLife),
        };
        if (!machine.Witness)
            certificates[CertificateFiles.Gateway] = _authority.Issue(LinkRole.Gateway, machine.Name, key, now, CertificateLife);
        foreach (var node in machine.Nodes)
            certificates[CertificateFiles.NameOf(node)] = _authority.Issue(LinkRole.Node, node.Name, key, now, CertificateLife);
        return Export(machine.Name, certificates, earlier?.Serials ?? [], now);
    }

    /// <summary>
    /// Signs the same certificates again. It does not consult the machine's record, which a witness could change to get the certificate
    /// of a gateway.
    /// </summary>
    /// <param name="key">The <see cref="MachineRecord.Key"/> that the certificates must be for.</param>
    /// <exception cref="CertificateException">This authority has not issued one of them for that key.</exception>
    public IssuedRecord Renew(IssuedRecord issued, string key, DateTimeOffset now, TimeSpan life) => Export(
        issued.Machine, issued.Certificates.ToDictionary(named => named.Key, named => Renew(named.Value, key, now, life)), issued.Serials,
        now);

    /// <summary>As <see cref="Renew(IssuedRecord, string, DateTimeOffset, TimeSpan)"/>, for a machine that has another address.</summary>
    /// <exception cref="CertificateException">This authority has not issued one of them for that key.</exception>
    public IssuedRecord Readdress(IssuedRecord issued, string key, IPAddress address, DateTimeOffset now) => Export(
        issued.Machine,
        issued.Certificates.ToDictionary(
            named => named.Key,
            named => Renew(named.Value, key, now, CertificateLife, named.Key == CertificateFiles.Machine ? address : null)),
        issued.Serials,
        now);

    /// <param name="earlier">The present list; null to create the first.</param>
    /// <param name="added">The machines to add to it.</param>
    public RevocationRecord Revoke(RevocationRecord? earlier, IEnumerable<RevokedMachine> added, DateTimeOffset now)
    {
        var number = (earlier?.Number ?? 0) + 1;
        var machines = (earlier?.Machines ?? []).Concat(added).TakeLast(RevocationRecord.MachinesMax)
            .Select(machine => machine with { Serials = [.. machine.Serials.Where(serial => serial.Expires > now)] }).ToList();
        var serials = machines.SelectMany(machine => machine.Serials).Select(serial => Convert.FromHexString(serial.Serial));
        return new RevocationRecord(number, machines, _authority.SignRevocations(serials, number, now));
    }

    /// <summary>False for certificates that end with the authority, because no renewal would last longer.</summary>
    /// <remarks>The present ones count, whose serials come last. Earlier ones end later if a clock was ahead.</remarks>
    public bool IsDue(IssuedRecord issued, DateTimeOffset now) => issued.Serials.TakeLast(issued.Certificates.Count)
        .All(serial => serial.Expires - now < CertificateLife - RenewedAfter && serial.Expires < Ends)
        || issued.Certificates.Values.Any(LacksClientUsage);

    public void Dispose() => _authority.Dispose();

    private static IssuedRecord Export(
        string machine, Dictionary<string, X509Certificate2> certificates, IEnumerable<IssuedSerial> earlier, DateTimeOffset now)
    {
        var record = new IssuedRecord(
            machine,
            certificates.ToDictionary(named => named.Key, named => named.Value.ExportCertificatePem() + "\n"),
            [
                .. earlier.Where(serial => serial.Expires > now),
                .. certificates.Values.Select(one => new IssuedSerial(one.SerialNumber, one.NotAfter.ToUniversalTime())),
            ]);
        foreach (var certificate in certificates.Values) certificate.Dispose();
        return record;
    }

    private bool LacksClientUsage(string pem)
    {
        if (!_authority.HasIssued(pem)) return false;
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return !LinkUsage.AllowsClient(certificate);
    }

    private X509Certificate2 Renew(string pem, string key, DateTimeOffset now, TimeSpan life, IPAddress? address = null)
    {
        if (!_authority.HasIssued(pem)) throw new CertificateException($"the cluster has not issued a certificate of the key {key}");

        using var old = X509Certificate2.CreateFromPem(pem);
        if (KeyHash.Of(old.PublicKey) != key) throw new CertificateException($"a certificate of the key {key} is for another key");

        return _authority.Sign(MachineCertificate.RequestLike(old, address), now, life);
    }
}
