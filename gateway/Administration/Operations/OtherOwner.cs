using Gateway.Replication.Owner;

namespace Gateway.Administration.Operations;

/// <summary>The error for a volume that this gateway does not own. It names the owner.</summary>
/// <remarks>The API forwards requests to the owner, so its callers get this only while the volume has none, or is moving.</remarks>
internal static class OtherOwner
{
    public static OperationException Of(string volume, VolumeStatus? status)
    {
        // While this gateway starts or stops serving a volume, it is still announced as the owner.
        var owner = status?.Owner == status?.Gateway ? null : status?.Owner;
        return new(ErrorCode.Unavailable, $"volume {volume} is not owned by this gateway; ask {owner ?? "the one that does"}");
    }
}
