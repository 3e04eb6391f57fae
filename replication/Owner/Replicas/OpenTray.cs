using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>A tray that gets new slices, or is still writing some. <see cref="OpenTrays"/> guards its fields.</summary>
internal sealed class OpenTray(Tray tray, SliceNodes nodes, long bytesMax)
{
    public Tray Tray => tray;

    public SliceNodes Nodes => nodes;

    /// <summary>Its row is committed.</summary>
    public bool IsReady { get; set; }

    /// <summary>It gives out no more numbers.</summary>
    public bool IsSealed { get; set; }

    /// <summary>Some of its nodes did not answer when it was opened, because there were no others.</summary>
    public bool IsDegraded { get; init; }

    /// <summary>It takes only small slices, or only large ones.</summary>
    public bool IsTiered { get; init; }

    /// <summary>The trays that were opened together with it, and itself.</summary>
    public IReadOnlyList<OpenTray> Batch { get; set; } = [];

    public int Given { get; set; }

    public long Bytes { get; set; }

    /// <summary>Slices that are neither durable nor given up.</summary>
    public int Writing { get; set; }

    public bool IsFull => Given == TrayId.Slices || Bytes >= bytesMax;

    public bool Takes(TrayUse use) =>
        IsReady && !IsSealed && tray.Class == use.Class && (!IsTiered || tray.IsSmall == use.IsSmall);

    public bool IsLessBusyThan(OpenTray other) => (Writing, Bytes).CompareTo((other.Writing, other.Bytes)) < 0;
}

/// <summary>What decides the tray of a new slice.</summary>
internal readonly record struct TrayUse(byte Class, bool IsSmall);
