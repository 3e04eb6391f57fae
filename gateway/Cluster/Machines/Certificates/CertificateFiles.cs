using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>The key and the certificates in the directory of a machine.</summary>
/// <remarks>One caller at a time writes. Calls throw <see cref="IOException"/> if a file cannot be read or written.</remarks>
internal sealed class CertificateFiles(MachineDirectory directory)
{
    public const string Machine = "machine";
    public const string Gateway = "gateway";

    private static readonly string[] Names =
        [Machine, Gateway, .. Enumerable.Range(0, MachineNode.SlotsMax).Select(MachineNode.NameOf)];

    /// <summary>Certificates are installed when their record changes, and when a disk is added.</summary>
    private static readonly Lock Installing = new();

    private string SealedKeyFile => Path.Combine(directory.Root, "authority.key");

    private string RevokedFile => Path.Combine(directory.Root, "revoked.json");

    public static string NameOf(MachineNode node) => MachineNode.NameOf(node.Slot);

    public LinkFiles LinkFilesOf(string name) => new(FileOf(name), directory.KeyFile, directory.AuthorityFile);

    /// <summary>The files without which the machine cannot start.</summary>
    public IEnumerable<string> ListRequired(MachineRecord own) =>
    [
        directory.KeyFile, directory.AuthorityFile, RevokedFile, directory.RevocationFile, .. ListCertificates(own),
        .. own.Witness ? [] : (string[])[SealedKeyFile],
    ];

    /// <summary>The key or the first certificate that is damaged; null if none is.</summary>
    public string? FindDamaged(MachineRecord own) => CertificateDamage.Find(directory, own.Key, ListCertificates(own));

    /// <summary>Returns a new key, which is not saved yet, if the machine has none.</summary>
    public ECDsa LoadOrCreateKey()
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (File.Exists(directory.KeyFile)) key.ImportFromPem(File.ReadAllText(directory.KeyFile));
        return key;
    }

    public void SaveKey(ECDsa key) => directory.Replace(directory.KeyFile, key.ExportPkcs8PrivateKeyPem() + "\n");

    /// <param name="sealedKey">Null on a witness.</param>
    public void SaveAuthority(string certificate, string? sealedKey)
    {
        directory.Replace(directory.AuthorityFile, certificate);
        if (sealedKey is not null) directory.Replace(SealedKeyFile, sealedKey);
    }

    public string ReadAuthority() => File.ReadAllText(directory.AuthorityFile);

    /// <inheritdoc cref="MachineAuthority.Open" path="/exception"/>
    public MachineAuthority OpenAuthority(ClusterSecret secret)
    {
        try
        {
            return MachineAuthority.Open(new AuthorityRecord(ReadAuthority(), File.ReadAllText(SealedKeyFile)), secret);
        }
        catch (CertificateException error)
        {
            throw new CertificateException($"{SealedKeyFile} is damaged, or is of another cluster: {error.Message}", error);
        }
    }

    /// <summary>Saves the certificates that are better than those in the files.</summary>
    /// <param name="key">The <see cref="MachineRecord.Key"/> of this machine.</param>
    /// <param name="now">Null for the first certificates of a machine.</param>
    /// <exception cref="CertificateException">A certificate is not from the cluster's authority, or not for this machine's key.</exception>
    public void Install(IssuedRecord issued, string key, DateTimeOffset? now = null)
    {
        using var alone = Installing.EnterScope();
        foreach (var name in Names.Where(issued.Certificates.ContainsKey))
        {
            var (pem, present) = (issued.Certificates[name], File.Exists(FileOf(name)) ? File.ReadAllText(FileOf(name)) : null);
            if (pem == present) continue;

            using var certificate = Parse(pem, $"the new {name}.crt");
            using var authority = Parse(ReadAuthority(), directory.AuthorityFile);
            if (!IsOwn(certificate))
                throw new CertificateException($"the new {name}.crt is not from this cluster, or not for this machine");
            var isKept = present is not null && CertificateDamage.IsIssued(directory, FileOf(name))
                && Judge(name, old => IsOwn(old) && !CertificateDates.IsBetter(certificate, old, issued, now));
            if (!isKept) directory.Replace(FileOf(name), pem);

            bool IsOwn(X509Certificate2 one) => KeyHash.Of(one.PublicKey) == key && Issuers.HasIssued(authority, one);
        }
    }

    /// <summary>When the certificate expires with which the machine reaches etcd.</summary>
    public DateTimeOffset ReadEnd() => Judge(Machine, CertificateDates.TermOf).Ends;

    /// <summary>Saves certificates for a new address. The one that names it is saved even if it ends earlier.</summary>
    /// <inheritdoc cref="Install(IssuedRecord, string, DateTimeOffset?)" path="/exception"/>
    public void InstallReaddressed(IssuedRecord issued, string key, DateTimeOffset now)
    {
        Install(issued, key, now);
        directory.Replace(FileOf(Machine), issued.Certificates[Machine]);
    }

    /// <summary>Saves the list unless the files have a later one.</summary>
    /// <exception cref="StartException">The record of the later one is damaged.</exception>
    public void Install(RevocationRecord revoked)
    {
        if (HasListAfter(revoked.Number)) return;

        directory.WriteJson(RevokedFile, revoked, CertificateJson.Default.RevocationRecord);
        directory.Replace(directory.RevocationFile, revoked.List.Span);
    }

    /// <summary>Writes the list for etcd again if it is damaged, or a crash has left the one before.</summary>
    /// <inheritdoc cref="ReadRevoked" path="/exception"/>
    public void RepairRevocationList() => directory.Replace(directory.RevocationFile, ReadRevoked().List.Span);

    /// <exception cref="StartException">The file is damaged.</exception>
    public RevocationRecord ReadRevoked() => ClusterJson.Read(
        "revoked.json", new ControlValue(0, MachineDirectory.ReadJson(RevokedFile)), CertificateJson.Default.RevocationRecord,
        directory.Root);

    /// <summary>
    /// Replaces certificates that have expired while the machine was switched off, or are about to. Without valid ones, it could not
    /// reach the control plane to get renewed ones. Also replaces those that an earlier version has dated by a clock that was ahead.
    /// </summary>
    /// <returns>Whether they were replaced.</returns>
    public bool RenewIfExpired(MachineRecord own, ClusterSecret secret, DateTimeOffset now)
    {
        // The certificate of a former node stays in the directory, and its damage must not stop the machine.
        var names = Names.Where(name => File.Exists(FileOf(name)) && CertificateDamage.IsIssued(directory, FileOf(name))).ToList();
        if (names.All(name => Judge(name, present => CertificateDates.IsUsable(present, now)))) return false;

        using var authority = OpenAuthority(secret);
        if (now < authority.Begins) return false;

        var life = names.Min(name => Judge(name, present => CertificateDates.TemporaryLifeAfter(present, now)));
        var expired = new IssuedRecord(own.Name, names.ToDictionary(name => name, name => File.ReadAllText(FileOf(name))), []);
        Install(authority.Renew(expired, own.Key, now, life), own.Key, now);
        return true;
    }

    /// <summary>Why the machine cannot start at this time by its clock, and what to do; null if it can.</summary>
    public string? FindTimeProblem(MachineRecord own, DateTimeOffset now)
    {
        using var authority = Parse(ReadAuthority(), directory.AuthorityFile);
        if (!own.Witness) return CertificateDates.FindTimeProblem(own.Name, authority, [], now);

        // Other machines can sign their own.
        var terms = own.Nodes.Select(NameOf).Append(Machine).Select(name => Judge(name, CertificateDates.TermOf)).ToList();
        return CertificateDates.FindTimeProblem(own.Name, authority, terms, now);
    }

    private static X509Certificate2 Parse(string pem, string source)
    {
        try
        {
            return X509Certificate2.CreateFromPem(pem);
        }
        catch (CryptographicException error)
        {
            throw new CertificateException($"{source}: {error.Message}", error);
        }
    }

    private bool HasListAfter(long number)
    {
        try
        {
            return File.Exists(RevokedFile) && ReadRevoked().Number > number;
        }
        catch (StartException)
        {
            // The record is damaged, but the list for etcd has its number too. An earlier list would let removed machines in again.
            if (FindListNumber() > number) throw;
            return false;
        }
    }

    private BigInteger? FindListNumber()
    {
        try
        {
            CertificateRevocationListBuilder.Load(File.ReadAllBytes(directory.RevocationFile), out var number);
            return number;
        }
        catch (Exception error) when (error is CryptographicException or FileNotFoundException)
        {
            return null;
        }
    }

    private IEnumerable<string> ListCertificates(MachineRecord own) =>
        [FileOf(Machine), .. own.Nodes.Select(node => FileOf(NameOf(node))), .. own.Witness ? [] : (string[])[FileOf(Gateway)]];

    private string FileOf(string name) => Path.Combine(directory.Root, name + ".crt");

    private T Judge<T>(string name, Func<X509Certificate2, T> judge)
    {
        using var certificate = Parse(File.ReadAllText(FileOf(name)), FileOf(name));
        return judge(certificate);
    }
}
