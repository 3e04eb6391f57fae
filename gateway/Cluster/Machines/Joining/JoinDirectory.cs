using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Records;
using Gateway.Replication.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>What <c>join</c> checks and writes in the data directory of the new machine.</summary>
internal sealed class JoinDirectory(MachineDirectory directory, string secretFile)
{
    private readonly CertificateFiles _files = new(directory);

    /// <summary>Returns the identity if the directory already belongs to the cluster of the token, and null if it is free.</summary>
    /// <exception cref="OperationException">It has other data.</exception>
    public MachineIdentity? FindMember(JoinToken token)
    {
        var data = directory.DataDirectory;
        var advice = $"stop nasgate on this machine and move {data} aside, or choose another directory with --data";
        if (File.Exists(directory.RemovedFile)) throw OperationException.Conflict($"{data} belongs to a removed machine: {advice}");

        if (directory.ReadIdentity() is { } identity)
        {
            using var authority = X509Certificate2.CreateFromPem(_files.ReadAuthority());
            return token.Names(authority) ? identity : throw OperationException.Conflict($"{data} belongs to another cluster: {advice}");
        }

        return (LostSecret.FindUpData(data) ?? LostSecret.FindNodeData(data) ?? LostSecret.FindNodeData(Path.Combine(data, "node"))) is null
            ? null
            : throw OperationException.Conflict($"{data} already holds a volume, and a machine can only join empty: {advice}");
    }

    /// <exception cref="OperationException">The secret file exists, and is that of another cluster.</exception>
    public void RequireNoOtherSecret(X509Certificate2 authority)
    {
        if (Path.Exists(secretFile)
            && ClusterSecret.FromKey(SharedSecret.LoadOrCreate(secretFile)).Cluster != LinkIdentity.TryRead(authority)?.Cluster)
        {
            throw OperationException.Conflict($"{secretFile} is the secret of another cluster: move it aside");
        }
    }

    /// <summary>The key of an interrupted join, by which the cluster recognizes the machine; otherwise a new one.</summary>
    public ECDsa LoadOrCreateKey() => _files.LoadOrCreateKey();

    /// <summary>Called before the cluster is changed.</summary>
    public void Begin(ECDsa key)
    {
        LinuxDisk.MakeDirectory(directory.DataDirectory);
        directory.Replace(directory.JoiningFile, "This machine has begun to join a cluster. Run nasgate join again to finish.\n");
        _files.SaveKey(key);
    }

    /// <summary>The identity makes the machine a member, so it is written after all that a start needs.</summary>
    public void Finish(JoinGrant grant, X509Certificate2 authority)
    {
        _files.SaveAuthority(authority.ExportCertificatePem() + "\n", grant.SealedKey);
        _files.Install(grant.Issued, grant.Identity.Own.Key);
        _files.Install(grant.Revoked);
        if (grant.Secret is { } secret) SharedSecret.Save(secretFile, Convert.FromHexString(secret));
        directory.WriteIdentity(grant.Identity);
        File.Delete(directory.JoiningFile);

        // A machine that was installed again finds its added disks. Earlier, their volumes would make a repeated join refuse the directory.
        foreach (var node in grant.Identity.Own.Nodes.Where(node => node.Disk is not null))
            new DiskLinks(directory.DataDirectory).Link(node);
    }
}
