using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi;

/// <summary>How a claim can be used: as an NFS mount, in any access mode.</summary>
internal static class VolumeCapabilities
{
    /// <exception cref="RpcException">INVALID_ARGUMENT: there is no capability, or one is incomplete or not supported.</exception>
    public static void Require(params IReadOnlyList<VolumeCapability?> capabilities)
    {
        if (Problem(capabilities) is { } problem) throw CsiErrors.Invalid(problem);
    }

    /// <summary>Why a claim cannot be used in all of these ways; null if it can.</summary>
    /// <exception cref="RpcException">INVALID_ARGUMENT: there is no capability, or one is incomplete.</exception>
    public static string? Problem(IReadOnlyList<VolumeCapability?> capabilities) =>
        capabilities.DefaultIfEmpty().Select(ProblemOf).FirstOrDefault(problem => problem is not null);

    private static string? ProblemOf(VolumeCapability? capability) => capability switch
    {
        null => throw CsiErrors.Invalid("a volume capability is required"),
        { AccessMode: null or { Mode: 0 } } => throw CsiErrors.Invalid("a volume capability needs an access mode"),
        { Block: not null } => "block volumes are not supported: use volumeMode Filesystem",
        { Mount: null } => throw CsiErrors.Invalid("a volume capability needs an access type"),
        { Mount.FsType: not ("" or "nfs") and var type } => $"the file system type '{type}' is not supported: use nfs, or none",
        { AccessMode.Mode: var mode } => Enum.IsDefined(mode) ? null : $"the access mode {mode} is not supported",
    };
}
