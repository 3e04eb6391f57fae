using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Hosting.Volumes;

/// <summary>Keeps a gateway that has lost its records from serving an empty volume in the place of one that the nodes have.</summary>
internal sealed partial class GatewayVolumes
{
    /// <summary>
    /// True if the control plane has a volume that was served. Otherwise the first owner of a new volume asks the nodes whether they have
    /// unknown ones.
    /// </summary>
    /// <exception cref="OperationException">It is known already that they do.</exception>
    private async Task<bool> IsEstablishedAsync(CancellationToken cancellation)
    {
        var records = await _control.ListAsync(VolumeRecords.Prefix, cancellation);
        if (records.Values.Any(value => WasServed(value.Key, value.Value))) return true;

        return Find(GatewayOptions.FirstVolume)?.Status.Waits.StartsWith("manual action", StringComparison.Ordinal) == true
            ? throw OperationException.Conflict(
                "the nodes have volumes that this gateway does not know, and an empty one would hide them: stop the gateway and run "
                + "nasgate recover, or use --force to create it all the same")
            : false;
    }

    private static bool WasServed(string key, ControlValue value)
    {
        try
        {
            return VolumeRecords.Read(key, value).Epoch > 0;
        }
        catch (ControlPlaneException)
        {
            // The record is reported when its volume is opened. It shows that the control plane is not a new one.
            return true;
        }
    }
}
