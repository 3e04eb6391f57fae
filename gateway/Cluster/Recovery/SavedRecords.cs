using System.Text.Json.Nodes;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cluster.Recovery;

/// <summary>The copy of the control plane that each volume keeps on its nodes (formats.md).</summary>
/// <param name="Configured">The exports and shares that the owner had from its configuration, unless they are the defaults.</param>
internal sealed record SavedRecords(DateTimeOffset SavedAt, ControlValues Values, ControlValues Configured)
{
    /// <summary>It was read without its secret: <see cref="Values"/> has only the <see cref="PublicValues"/>, unauthenticated.</summary>
    public bool IsPartial { get; init; }

    public static bool IsKept(string key) => ControlKeys.Of(key).Life is KeyLife.Lasting or KeyLife.OfMachines;

    /// <exception cref="StartException">A value is not JSON.</exception>
    public static SavedRecords Of(ControlView view, GatewayOptions configuration, DateTimeOffset now)
    {
        var all = ControlValues.Of(view).Where(IsKept).All;
        var values = new ControlValues(all.Where(value => !ControlValues.IsVolume(value.Key) || WithoutOwner(value.Value)));
        var configured = ControlValues.None;
        if (configuration.Exports is not [var export] || export.Volume != GatewayOptions.FirstVolume || !export.IsDefault())
            configured = configured.With(ExportsRecord.Key, SharingRecords.Write(configuration.Exports));
        if (configuration.Smb.Shares is not [var share] || share.Volume != GatewayOptions.FirstVolume || !share.IsDefault())
            configured = configured.With(SharesRecord.Key, SharingRecords.Write(configuration.Smb.Shares));
        return new SavedRecords(now, values, configured.Where(key => !all.ContainsKey(key)));
    }

    public bool HasSameContentAs(SavedRecords other) =>
        JsonNode.DeepEquals(Values.ToJson(), other.Values.ToJson()) && JsonNode.DeepEquals(Configured.ToJson(), other.Configured.ToJson());

    /// <summary>The volume was deleted after that time. Records without any volume are those that could not be read.</summary>
    public bool ShowsDeletion(Guid volume, DateTimeOffset existedAt) =>
        Values.Volumes.Count > 0 && Values.RecordOf(volume) is null && existedAt < SavedAt;

    // Takes out what changes with every takeover. Returns false for a volume that never had an owner, and so has no data.
    private static bool WithoutOwner(JsonNode value)
    {
        if (value is not JsonObject record || record["epoch"]?.ToString() is null or "0") return false;

        (record["epoch"], record["ownerId"], record["ownerAddress"]) = (1, 0, "unknown");
        return true;
    }
}
