using Gateway.Replication.Control.Etcd;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>What the parts of the managed etcd know about the machine on which they run.</summary>
internal sealed record EtcdSite(MachineDirectory Directory, MachineIdentity Identity, BackgroundLoops Loops)
{
    /// <summary>Takes the place of a cluster's id for <see cref="EtcdNotes"/>, so that they are never exported or imported.</summary>
    public static Guid NotesId => Guid.Empty;

    public TimeProvider Time => Loops.Time;

    public EtcdFiles Files { get; } = new(Directory);

    public long QuotaBytes { get; init; } = 2L << 30;

    /// <inheritdoc cref="EtcdProgram.Find()"/>
    public Func<EtcdProgram> FindProgram { get; init; } = EtcdProgram.Find;

    public string Name => Identity.Name;

    public string ClientUrl => ClientUrlOf(Identity.Own);

    /// <summary>The member serves clients on the join port, where no other machine looks for it.</summary>
    public bool IsHidden { get; init; }

    public string ListenUrl => IsHidden ? $"https://{Identity.Own.EndPoint(Identity.Ports.Join)}" : ClientUrl;

    public string PeerUrl => PeerUrlOf(Identity.Own);

    public static string ClientUrlOf(MachineRecord machine) => $"https://{machine.EndPoint(machine.Ports.EtcdClient)}";

    public static string PeerUrlOf(MachineRecord machine) => $"https://{machine.EndPoint(machine.Ports.EtcdPeer)}";

    /// <summary>Any machine of the identity may be a voter.</summary>
    public static EtcdMemory FirstMemoryOf(MachineIdentity identity) => new(
        0,
        [.. identity.Peers.Append(identity.Own)
            .Select(machine => new KnownMachine(machine.Name, ClientUrlOf(machine), EtcdRole.Client))]);

    /// <summary>What was last saved, if anything was.</summary>
    /// <exception cref="StartException">The file cannot be read.</exception>
    public EtcdMemory Recall() => Files.ReadMemory() ?? FirstMemoryOf(Identity);

    /// <summary>The endpoints of the voters, with that of this machine first. All machines, if no voter is known.</summary>
    public Uri[] EndpointsOf(IReadOnlyList<KnownMachine> machines)
    {
        var voters = machines.Where(machine => machine.Role == EtcdRole.Voter).ToList();
        var ordered = voters.Count > 0 ? voters.OrderBy(machine => machine.Url != ClientUrl) : machines.AsEnumerable();
        return [.. ordered.Select(machine => machine.Url).DefaultIfEmpty(ClientUrl).Distinct().Select(url => new Uri(url))];
    }

    public EtcdOptions ClientOptions(IReadOnlyList<Uri> endpoints) => new()
    {
        Endpoints = endpoints,
        AuthorityFile = Directory.AuthorityFile,
        CertificateFile = Directory.CertificateFile,
        KeyFile = Directory.KeyFile,
        RereadsCertificate = true,
        ConnectTimeout = TimeSpan.FromSeconds(2),
        AttemptTimeout = TimeSpan.FromSeconds(3),
        HedgeDelay = EtcdOptions.UsualHedgeDelay,

        // That happens at every start, and EtcdReport has the health of the members.
        LogsSkippedMembers = false,
    };
}
