using System.Collections.ObjectModel;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The state of the managed etcd, as one machine sees it.</summary>
/// <param name="HasQuorum">If false, the places are those that were last known.</param>
/// <param name="Places">The voters and the learner. All other machines are clients.</param>
internal sealed record EtcdReport(bool HasQuorum, IReadOnlyList<EtcdPlace> Places)
{
    /// <summary>By machine, why its member does not work. Empty without a quorum.</summary>
    public IReadOnlyDictionary<string, string> Faults { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>It has reached its quota and refuses writes, so no gateway can take a volume over.</summary>
    public bool IsFull { get; init; }

    /// <summary>The machines whose members respond, but are still being sent earlier changes.</summary>
    public IReadOnlyList<string> Behind { get; init; } = [];

    public string? Leader => Places.FirstOrDefault(place => place.IsLeader)?.Machine;

    public EtcdRole RoleOf(string machine) => Places.FirstOrDefault(place => place.Machine == machine)?.Role ?? EtcdRole.Client;
}

/// <param name="Machine">Its name; the member's URL if it has no record any more.</param>
/// <param name="IsHealthy">Its member responds, and knows a leader.</param>
internal sealed record EtcdPlace(string Machine, EtcdRole Role, bool IsLeader, bool IsHealthy);

internal enum EtcdRole
{
    /// <summary>The machine runs no member.</summary>
    Client,

    /// <summary>Its member has a copy of all values, but does not vote.</summary>
    Learner,

    Voter,
}
