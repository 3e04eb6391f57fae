using Gateway.Replication.Owner.Members;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>A requested change of a volume's layout. The first one spreads the volume, which cannot be undone.</summary>
public sealed record LayoutRequest
{
    /// <summary>Null keeps it, here and below.</summary>
    public Protection? Protection { get; init; }

    public TimeSpan? ColdAfter { get; init; }

    /// <summary>The directory that gets the protection and the age, in place of the volume.</summary>
    public (ulong Number, uint Generation)? Directory { get; init; }

    /// <summary>The numbers of the classes that end. Their content gets the protection of the volume.</summary>
    public IReadOnlyList<byte> EndsClasses { get; init; } = [];

    public int? Voters { get; init; }

    /// <summary>Nodes that join. One that has joined already is changed, and is no longer drained or removed.</summary>
    public IReadOnlyList<JoiningNode> Joins { get; init; } = [];

    /// <summary>Nodes that are drained, removed or lost.</summary>
    public IReadOnlyList<(string Node, StorageState State)> Leaves { get; init; } = [];

    /// <summary>Ends every drain and removal.</summary>
    public bool Cancels { get; init; }

    /// <summary>The rate of heal and of moves.</summary>
    public long? BytesPerSecond { get; init; }

    /// <inheritdoc cref="MemberRequest.IsBinding"/>
    public bool IsBinding { get; init; }

    /// <summary>The location of a node for which none is given. Null for the host of its address.</summary>
    public Func<string, string?> Locate { get; init; } = _ => null;

    /// <summary>What a change of members means for a volume that is spread.</summary>
    public static LayoutRequest Of(MemberRequest request) => new()
    {
        Joins = request.Joins.Length == 0 ? [] : [new JoiningNode(request.Joins)],
        Leaves = request.Leaves.Length == 0 ? [] : [(request.Leaves, StorageState.Leaving)],
        Cancels = request.Cancels,
        BytesPerSecond = request.BytesPerSecond,
        IsBinding = request.IsBinding,
    };

    /// <summary>Returns <see cref="Quorum.VolumeRecord.Declined"/> after this request.</summary>
    internal IReadOnlyList<string>? DeclinedAfter(IReadOnlyList<string>? before, VolumeLayout after) =>
        (before ?? []).Union(IsBinding ? Leaves.Select(leaves => leaves.Node) : [])
            .Where(node => after.Find(node) is not { State: StorageState.Active or StorageState.Draining })
            .TakeLast(VolumeLayout.NodesMax).ToArray() is { Length: > 0 } all ? all : null;
}

/// <param name="Location">Null for the present one, or the default.</param>
/// <param name="Weight">Null for the present one, or 1.</param>
public sealed record JoiningNode(string Name, string? Location = null, double? Weight = null);
