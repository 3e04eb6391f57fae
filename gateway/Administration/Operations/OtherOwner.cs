using Gateway.Replication.Owner;

namespace Gateway.Administration.Operations;

/// <summary>The error for a volume that this gateway does not own. It names the owner.</summary>
/// <remarks>The API forwards requests to the owner, so its callers get this only while the volume has none, or is moving.</remarks>
internal static class OtherOwner
{
    /// <summary>This gateway owns none of the volumes.</summary>
    public static OperationException Of(IEnumerable<VolumeStatus> volumes) =>
        new(ErrorCode.Unavailable, $"this gateway owns no volume; ask {NameOf(volumes)}");

    public static OperationException Of(string volume, VolumeStatus? status) =>
        new(ErrorCode.Unavailable, $"volume {volume} is not owned by this gateway; ask {NameOf(status is null ? [] : [status])}");

    // While this gateway starts or stops serving a volume, it is still announced as the owner.
    private static string NameOf(IEnumerable<VolumeStatus> volumes)
    {
        var owners = volumes.Where(volume => volume.Owner != volume.Gateway).Select(volume => volume.Owner).OfType<string>()
            .Distinct().Order(StringComparer.Ordinal).ToList();
        return owners.Count == 0 ? "the one that does" : string.Join(" and ", owners);
    }
}
