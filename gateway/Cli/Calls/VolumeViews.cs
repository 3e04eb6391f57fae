using Gateway.Cluster.Reports;

namespace Gateway.Cli.Calls;

/// <summary>A volume as the gateway that was asked sees it, and as its owner does.</summary>
/// <param name="Owned">Null if the owner has not answered.</param>
internal sealed record VolumeViews(VolumeReport Own, VolumeReport? Owned)
{
    public VolumeReport ForText => Own.Role == "owner" ? Own : Owned ?? Own;

    /// <summary>Scripts find the owner by the role. So this is the gateway's own view, with what only the owner knows.</summary>
    public VolumeReport ForJson => Own.Role == "owner" || Owned is null ? Own : Own with
    {
        TotalBytes = Owned.TotalBytes,
        AvailableBytes = Owned.AvailableBytes,
        ReclaimableBytes = Owned.ReclaimableBytes,
        OwedSlices = Owned.OwedSlices,
        SpilledSlices = Owned.SpilledSlices,
        SpilledBytes = Owned.SpilledBytes,
        SpillReason = Owned.SpillReason,
        History = Owned.History,
        Layout = Owned.Layout,
        Change = Owned.Change,
    };
}
