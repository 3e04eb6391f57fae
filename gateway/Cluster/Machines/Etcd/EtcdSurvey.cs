using Gateway.Replication.Control.Etcd;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The members of an etcd that has a quorum, and the machines that it should follow.</summary>
/// <param name="Source">The client URL of the voter that was asked.</param>
internal sealed record EtcdSurvey(string Source, IReadOnlyList<EtcdSeat> Seats, IReadOnlyList<MachineRecord> Machines, EtcdNotes Notes)
{
    /// <summary>The members are not asked at exactly the same moment.</summary>
    private const int BehindRevisionsMax = 100;

    public IReadOnlyList<EtcdSeat> Voters => [.. Seats.Where(seat => !seat.Peer.IsLearner)];

    public EtcdSeat? Learner => Seats.FirstOrDefault(seat => seat.Peer.IsLearner);

    public EtcdSeat? SeatAt(string peerUrl) => Seats.FirstOrDefault(seat => seat.Peer.Url == peerUrl);

    public EtcdReport ToReport() =>
        new(true, [.. Seats.Select(seat => new EtcdPlace(seat.Name, seat.Role, seat.IsLeader, seat.IsHealthy))])
        {
            Faults = Notes.Faults,
            IsFull = Seats.Any(seat => seat.Status is { IsFull: true }),
            Behind = [.. Seats.Where(IsBehind).Select(seat => seat.Name)],
        };

    /// <summary>Includes the members without a record: they may be needed for the quorum that removes them.</summary>
    public EtcdMemory ToMemory() => new(
        Notes.Generation,
        [
            .. Seats.OrderBy(seat => seat.Name, StringComparer.Ordinal)
                .Select(seat => new KnownMachine(seat.Name, seat.ClientUrl, seat.Role)),
            .. Machines.Where(machine => SeatAt(EtcdSite.PeerUrlOf(machine)) is null)
                .Select(machine => new KnownMachine(machine.Name, EtcdSite.ClientUrlOf(machine), EtcdRole.Client)),
        ]);

    private bool IsBehind(EtcdSeat seat) => Seats.Any(other => other.Status?.Revision > seat.Status?.Revision + BehindRevisionsMax);
}

/// <summary>A member of etcd and its machine.</summary>
/// <param name="Machine">Null if no record has the member's address.</param>
/// <param name="Status">Null if the member did not respond, or knows no leader.</param>
internal sealed record EtcdSeat(EtcdPeer Peer, MachineRecord? Machine, EtcdStatus? Status)
{
    public string Name => Machine?.Name ?? Peer.Url;

    public string ClientUrl => ClientUrlOf(Peer);

    public EtcdRole Role => Peer.IsLearner ? EtcdRole.Learner : EtcdRole.Voter;

    public bool IsHealthy => Status is not null;

    public bool IsLeader => Status?.Leader == Peer.Id;

    public bool Stays => Machine is { State: not MachineState.Leaving };

    public static string ClientUrlOf(EtcdPeer peer)
    {
        var (url, ports) = (new Uri(peer.Url), new MachinePorts(0));
        return $"https://{url.Host}:{url.Port - ports.EtcdPeer + ports.EtcdClient}";
    }
}
