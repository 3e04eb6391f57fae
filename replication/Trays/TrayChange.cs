using System.Collections.Immutable;

namespace Gateway.Replication.Trays;

/// <summary>A planned change of a tray's shards.</summary>
/// <param name="Tray">The row on which the plan is based.</param>
/// <param name="Target">The shards afterwards. Empty to delete a tray without slices.</param>
/// <param name="Bytes">The content of the tray.</param>
internal sealed record TrayChange(Tray Tray, ImmutableArray<Shard> Target, MoveReason Reason, long Bytes)
{
    /// <summary>The shards that must be filled.</summary>
    public ImmutableArray<Shard> Added => Target.RemoveRange(Tray.Shards);
}

/// <summary>Why a tray changes, from the most urgent reason on.</summary>
public enum MoveReason
{
    /// <summary>A node is gone.</summary>
    Rebuild,
    Drain,

    /// <summary>The tray has another protection than it should, or too many shards in one failure domain.</summary>
    Protect,

    /// <summary>The tray is cold.</summary>
    Code,
    Balance,

    /// <summary>It has no slices left, or pending shards that are no longer wanted.</summary>
    Tidy,
}
