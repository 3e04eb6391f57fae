using System.Text.Json.Serialization;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Quorum;

/// <summary>
/// The control record of a volume: epoch, owner and members in one value that changes only by compare-and-set. So no gateway can own an
/// epoch with members that it did not see (quorum-protocol.md §2.1).
/// </summary>
public sealed record VolumeRecord
{
    public required Guid VolumeId { get; init; }

    /// <summary>False when the other record is of another volume with the same name.</summary>
    public bool IsOfSameVolume(VolumeRecord other) => other.VolumeId == VolumeId;

    /// <summary>
    /// The epoch of the latest owner. 0 until all first members have been admitted as complete. From 1 on, an empty node is one that has
    /// lost its data.
    /// </summary>
    public required ulong Epoch { get; init; }

    /// <summary>A random number that each owner process draws at its start. So a restarted process must claim a new epoch.</summary>
    public required ulong OwnerId { get; init; }

    public required string OwnerAddress { get; init; }

    /// <summary>
    /// Counts changes of <see cref="Members"/> and <see cref="NewMembers"/>. Nodes keep the highest and refuse lower ones.
    /// </summary>
    public required ulong ConfigGeneration { get; init; }

    public required IReadOnlyList<VolumeMember> Members { get; init; }

    /// <summary>
    /// During a change of members: the new members. Everything then needs majorities of both memberships (quorum-protocol.md §8). Otherwise
    /// null.
    /// </summary>
    public IReadOnlyList<VolumeMember>? NewMembers { get; init; }

    /// <summary>
    /// The members of a change that was requested but has not begun yet, because its nodes are still learners. These members do not count,
    /// so the value may change without a new generation. Null when no change is requested.
    /// </summary>
    public IReadOnlyList<VolumeMember>? WantedMembers { get; init; }

    /// <summary>
    /// The change that is wanted or in progress was begun by a gateway, not by an administrator. It keeps the copies that leave until
    /// those that join are complete.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAutomatic { get; init; }

    /// <summary>Nodes that an administrator has taken out of the volume or kept from joining. No automatic change adds them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Declined { get; init; }

    /// <summary>Null while every data member stores every slice. A change of it has a new generation.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public VolumeLayout? Layout { get; init; }

    /// <summary>The full owner lease. An owner may ask for a shorter one (quorum-protocol.md §5.3).</summary>
    public required int LeaseMilliseconds { get; init; }

    /// <summary>True when the volume was created explicitly. The first volume of a cluster is created without that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAskedFor { get; init; }

    /// <summary>
    /// Hashes of the rows up to this entry, in checkpoints and in the journal, may be wrong: an earlier version wrote them from damaged
    /// rows (quorum-protocol.md §10.3). They do not stop a rebuild. 0 for none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong HashesAcceptedThrough { get; init; }

    /// <summary>The first epoch after the volume was restored from a backup; 0 if it never was.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong RestoredBefore { get; init; }

    /// <summary>
    /// The last class of the layout that a restore has dropped. Files still have these numbers, so they are not used again.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public byte RestoredLastClass { get; init; }

    /// <summary>True if the data members have the slices of the tray while it has no row. A restore drops the rows of all trays.</summary>
    public bool BeganOnMembers(TrayId tray) => tray.BeganOnMembers || tray.Epoch < RestoredBefore;

    /// <summary>The record of a volume that never had an owner. The first owner admits its members.</summary>
    public static VolumeRecord Of(Guid id, IEnumerable<VolumeMember> members, string ownerAddress, int leaseMilliseconds) => new()
    {
        VolumeId = id,
        Epoch = 0,
        OwnerId = 0,
        OwnerAddress = ownerAddress,
        ConfigGeneration = 1,
        Members = [.. members],
        LeaseMilliseconds = leaseMilliseconds,
    };

    /// <summary>True during a change of members.</summary>
    [JsonIgnore]
    public bool IsJoint => NewMembers is not null;

    /// <summary>Members and new members, each node once, in the order of the record.</summary>
    public IEnumerable<VolumeMember> AllMembers() => Members.Concat(NewMembers ?? []).DistinctBy(member => member.NodeId);

    /// <summary>The names of all members and storage nodes.</summary>
    public IEnumerable<string> AllNodes() =>
        AllMembers().Select(member => member.NodeId).Union(Layout?.Nodes.Select(node => node.Name) ?? []);

    /// <summary>The generation makes the nodes refuse a record without this layout, such as one from a backup.</summary>
    public VolumeRecord WithLayout(VolumeLayout layout) => this with { Layout = layout, ConfigGeneration = ConfigGeneration + 1 };

    /// <summary>The record that begins a change of membership.</summary>
    public VolumeRecord ChangingTo(IReadOnlyList<VolumeMember> newMembers) => this with
    {
        NewMembers = newMembers,
        WantedMembers = null,
        ConfigGeneration = ConfigGeneration + 1,
    };

    /// <summary>The record that ends a change: only the new members are left.</summary>
    public VolumeRecord Changed() => this with
    {
        Members = NewMembers!,
        NewMembers = null,
        IsAutomatic = false,
        ConfigGeneration = ConfigGeneration + 1,
    };

    /// <summary>
    /// The record that cancels a change. This is safe at any moment before the change has ended, because everything that was committed
    /// meanwhile is on a majority of the old members too.
    /// </summary>
    public VolumeRecord Unchanged() => this with { NewMembers = null, IsAutomatic = false, ConfigGeneration = ConfigGeneration + 1 };

    /// <summary>The record that names another copy on a member's node (quorum-protocol.md §9.1).</summary>
    public VolumeRecord WithIncarnation(string nodeId, ulong incarnation) => this with
    {
        Members = Renamed(Members, nodeId, incarnation),
        NewMembers = NewMembers is null ? null : Renamed(NewMembers, nodeId, incarnation),
        ConfigGeneration = ConfigGeneration + 1,
    };

    /// <summary>True when the other record is in a change of members, and this one completes it.</summary>
    public bool EndsChangeOf(VolumeRecord other) => other.IsJoint && !IsJoint
        && !Members.Select(member => member.NodeId).SequenceEqual(other.Members.Select(member => member.NodeId));

    /// <summary>True when a majority of the members has the property, and during a change also a majority of the new ones.</summary>
    public bool IsHeldByMajorities(Predicate<string> holds) =>
        IsHeldByMajority(Members, holds) && (NewMembers is null || IsHeldByMajority(NewMembers, holds));

    private static bool IsHeldByMajority(IReadOnlyList<VolumeMember> members, Predicate<string> holds) =>
        members.Count(member => holds(member.NodeId)) >= QuorumRule.Majority(members.Count);

    private static VolumeMember[] Renamed(IReadOnlyList<VolumeMember> members, string nodeId, ulong incarnation) =>
        [.. members.Select(member => member.NodeId == nodeId ? member with { Incarnation = incarnation } : member)];
}

/// <summary>
/// A member of a volume: a node and the incarnation of its copy. A node that lost its directory comes back with another incarnation. It
/// is no member until the record names that incarnation (quorum-protocol.md §9.1).
/// </summary>
public readonly record struct VolumeMember(string NodeId, ulong Incarnation)
{
    /// <summary>The member votes and keeps the journal, but stores no slices.</summary>
    public bool Witness { get; init; }
}
