using Gateway.Kubernetes.Csi.V1;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>What the controller can do.</summary>
internal static class ControllerCapabilities
{
    /// <summary>All that <c>csi.proto</c> declares, which leaves out the others.</summary>
    public static ControllerGetCapabilitiesResponse Describe() => new()
    {
        Capabilities =
        {
            from type in Enum.GetValues<ControllerServiceCapability.Types.RPC.Types.Type>()
            where type != default
            select new ControllerServiceCapability { Rpc = new() { Type = type } },
        },
    };
}
