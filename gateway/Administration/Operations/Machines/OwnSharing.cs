using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Machines;

/// <summary>Records the exports and shares of this gateway's settings in the control plane, unless that has some.</summary>
internal static class OwnSharing
{
    // Exports and shares from this machine's settings would not apply at other gateways, whose defaults may admit more clients.
    public static async Task PublishAsync(IControlPlane control, GatewayOptions options, CancellationToken cancellation)
    {
        if (!options.Exports.All(export => export.IsDefault()))
            await control.CompareAndSetAsync(ExportsRecord.Key, 0, SharingRecords.Write(options.Exports), cancellation);
        if (!options.Smb.Shares.All(share => share.IsDefault()))
            await control.CompareAndSetAsync(SharesRecord.Key, 0, SharingRecords.Write(options.Smb.Shares), cancellation);
    }
}
