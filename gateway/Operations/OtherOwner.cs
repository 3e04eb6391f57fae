using Gateway.Replication.Owner;

namespace Gateway.Operations;

/// <summary>Refuses requests for volumes that other gateways own, and says which.</summary>
internal static class OtherOwner
{
    /// <summary>This gateway owns none of the volumes.</summary>
    public static StartException Of(IEnumerable<VolumeStatus> volumes) => new($"this gateway owns no volume; ask {NameOf(volumes)}");

    public static StartException Of(string volume, VolumeStatus? status) =>
        new($"volume {volume} is not owned by this gateway; ask {NameOf(status is null ? [] : [status])}");

    // While this gateway begins or ends to serve a volume, it is still announced as the one that does.
    private static string NameOf(IEnumerable<VolumeStatus> volumes)
    {
        var owners = volumes.Where(volume => volume.Owner != volume.Gateway).Select(volume => volume.Owner).OfType<string>()
            .Distinct().Order(StringComparer.Ordinal).ToList();
        return owners.Count == 0 ? "the one that does" : string.Join(" and ", owners);
    }
}
