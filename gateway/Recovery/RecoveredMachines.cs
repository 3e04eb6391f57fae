using Gateway.Cluster;
using Gateway.Machines;
using Gateway.Machines.Certificates;
using Gateway.Replication.Control;

namespace Gateway.Recovery;

/// <summary>The records of the machines in a <see cref="ClusterRecovery"/>.</summary>
/// <param name="saved">The copy of the control plane.</param>
internal sealed class RecoveredMachines(RemainingMachines remaining, ControlValues saved)
{
    private readonly CertificateFiles _files = new(remaining.Directory);
    private readonly List<MachineRecord> _before =
    [
        .. saved.All.Keys.Where(key => key.StartsWith(MachineRecord.Prefix, StringComparison.Ordinal))
            .Select(key => MachineRecords.Read(key, saved.Find(key)!)),
    ];

    /// <summary>The machines that are not named. They are removed like dead ones, but their keys are revoked at once.</summary>
    public IReadOnlyList<MachineRecord> Abandoned => [.. _before.Where(machine => NamedAs(machine) is null)];

    /// <exception cref="OperationException">The records do not have a named machine, or have a later one of its name.</exception>
    public void RequireKnown()
    {
        if (remaining.Named.FirstOrDefault(named => !_before.Exists(machine => machine.Key == named.Key)) is not { } unknown) return;

        throw OperationException.Conflict(
            $"the newest records on the nodes do not have this {unknown.Name}: leave it out, or run the command on another machine");
    }

    /// <summary>Gives this machine its address and that of the others, so that it can found etcd. Can be repeated.</summary>
    public MachineIdentity SaveIdentity(MachineAuthority authority, DateTimeOffset now)
    {
        var (identity, own) = (remaining.Identity, remaining.Own);

        // For the founding. It is replaced by the one in the records.
        var present = new Dictionary<string, string> { [CertificateFiles.Machine] = File.ReadAllText(remaining.Directory.CertificateFile) };
        var issued = authority.Readdress(new IssuedRecord(own.Name, present, []), own.Key, own.EndPoint(0).Address, now);
        _files.InstallReaddressed(issued, own.Key, now);
        identity = identity with { Own = own, Peers = [.. _before.Where(machine => machine.Key != own.Key).Select(After)] };
        remaining.Directory.WriteIdentity(identity);
        return identity;
    }

    /// <summary>Writes all keys about machines into a new control plane.</summary>
    public async Task WriteAsync(IControlPlane control, MachineAuthority authority, DateTimeOffset now, CancellationToken cancellation)
    {
        foreach (var (key, value) in saved.All.Where(one => ControlKeys.Of(one.Key).Life == KeyLife.OfMachines))
            await control.CompareAndSetAsync(key, 0, value.ToJsonString(), cancellation);

        var certificates = new CertificateRecords(control);
        foreach (var machine in _before) await new MachineRecords(control).ChangeAsync(machine.Name, After, cancellation);
        foreach (var machine in remaining.Named)
        {
            var issued = await certificates.Issued(machine.Key).ChangeAsync(
                earlier => earlier is null ? null : authority.Readdress(earlier, machine.Key, machine.EndPoint(0).Address, now),
                cancellation);
            if (issued is not null && machine.Key == remaining.Own.Key) _files.InstallReaddressed(issued, machine.Key, now);
        }

        await RevokeAsync(certificates, authority, now, cancellation);
    }

    private async Task RevokeAsync(
        CertificateRecords certificates, MachineAuthority authority, DateTimeOffset now, CancellationToken cancellation)
    {
        var added = new List<RevokedMachine>();
        foreach (var machine in Abandoned)
        {
            var serials = (await certificates.Issued(machine.Key).FindAsync(cancellation))?.Serials ?? [];
            added.Add(new RevokedMachine(machine.Name, machine.Key, serials));
        }

        // Machines install only a list with a higher number than that of their own.
        var own = _files.ReadRevoked();
        var revoked = await certificates.Revoked.ChangeAsync(
            list => Extend(list?.Number > own.Number ? list : own), cancellation);
        _files.Install(revoked!);

        RevocationRecord Extend(RevocationRecord list) => authority.Revoke(list, added.Where(one => !list.Keys.Contains(one.Key)), now);
    }

    private MachineRecord? NamedAs(MachineRecord machine) => remaining.Named.FirstOrDefault(named => named.Key == machine.Key);

    private MachineRecord After(MachineRecord machine) =>
        NamedAs(machine) is { } named ? machine with { Address = named.Address } : machine with { State = MachineState.Leaving };
}
