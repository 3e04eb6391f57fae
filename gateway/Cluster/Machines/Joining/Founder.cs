using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>The first machine of a cluster, which admits itself.</summary>
internal sealed record Founder(MachineIdentity Identity, IssuedRecord Issued, RevocationRecord Revoked)
{
    /// <summary>Creates the authority, and the machine's key and certificates, and saves them. It does not save the identity.</summary>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public static Founder Create(
        MachineDirectory directory, ClusterSecret secret, FirstMachine first, IReadOnlyList<MachineNode> nodes, DateTimeOffset now)
    {
        var files = new CertificateFiles(directory);
        using var key = files.LoadOrCreateKey();
        using var authority = MachineAuthority.Create(secret, now);
        var publicKey = new PublicKey(key);
        var own = new MachineRecord
        {
            Name = first.Place.Name,
            Address = first.Place.Address.ToString(),
            Port = first.Place.Ports.First,
            Nodes = nodes,
            State = MachineState.Member,
            Key = KeyHash.Of(publicKey),
            Joined = now,
        };
        var (issued, revoked) = (authority.Issue(own, publicKey, null, now), authority.Revoke(null, [], now));
        files.SaveKey(key);
        files.SaveAuthority(authority.Record.Certificate, authority.Record.SealedKey);
        files.Install(issued, own.Key);
        files.Install(revoked);
        return new(new MachineIdentity { Cluster = secret.Cluster, Own = own, Peers = [], Settings = first.Settings }, issued, revoked);
    }

    /// <summary>Writes the records of the machine into a new control plane.</summary>
    public async Task StoreAsync(IControlPlane control, CancellationToken cancellation)
    {
        var certificates = new CertificateRecords(control);
        await new MachineRecords(control).TryAddAsync(Identity.Own, cancellation);
        await certificates.Revoked.ChangeAsync(_ => Revoked, cancellation);
        await certificates.Issued(Identity.Own.Key).ChangeAsync(_ => Issued, cancellation);
    }
}
