using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Recovery;

/// <summary>The certificates of the machines in a <see cref="ClusterRecovery"/>.</summary>
internal sealed class RecoveredCertificates(RemainingMachines remaining, MachineAuthority authority, DateTimeOffset now)
{
    private readonly CertificateFiles _files = new(remaining.Directory);

    /// <summary>Lets this machine found etcd at its address. <see cref="WriteAsync"/> replaces it by a recorded certificate.</summary>
    public void SaveOwn()
    {
        var own = remaining.Own;
        var present = new Dictionary<string, string> { [CertificateFiles.Machine] = File.ReadAllText(remaining.Directory.CertificateFile) };
        _files.InstallReaddressed(Readdress(new IssuedRecord(own.Name, present, []), own), own.Key, now);
    }

    /// <summary>Signs those of the remaining machines for their addresses, and revokes the others.</summary>
    public async Task WriteAsync(IControlPlane control, IReadOnlyList<MachineRecord> abandoned, CancellationToken cancellation)
    {
        var records = new CertificateRecords(control);
        foreach (var machine in remaining.Named)
        {
            var issued = await records.Issued(machine.Key).ChangeAsync(old => old is null ? null : Readdress(old, machine), cancellation);
            if (issued is not null && machine.Key == remaining.Own.Key) _files.InstallReaddressed(issued, machine.Key, now);
        }

        var added = new List<RevokedMachine>();
        foreach (var machine in abandoned)
        {
            var serials = (await records.Issued(machine.Key).FindAsync(cancellation))?.Serials ?? [];
            added.Add(new RevokedMachine(machine.Name, machine.Key, serials));
        }

        // Machines install no list with a lower number than that of their own.
        var own = _files.ReadRevoked();
        _files.Install((await records.Revoked.ChangeAsync(list => Extend(list?.Number > own.Number ? list : own), cancellation))!);

        RevocationRecord Extend(RevocationRecord list) => authority.Revoke(list, added.Where(one => !list.Keys.Contains(one.Key)), now);
    }

    private IssuedRecord Readdress(IssuedRecord issued, MachineRecord machine) =>
        authority.Readdress(issued, machine.Key, machine.EndPoint(0).Address, now);
}
