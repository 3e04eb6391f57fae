using System.Text.RegularExpressions;
using Gateway.Cluster.Records;
using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi;

/// <summary>The Identity service of CSI. The controller and the node plugin give the same answers.</summary>
internal sealed partial class CsiIdentity(string driverName) : V1.Identity.IdentityBase
{
    public const string DefaultDriverName = "csi.nasgate.io";

    [GeneratedRegex(@"^[a-zA-Z0-9]([a-zA-Z0-9.-]{0,61}[a-zA-Z0-9])?\z", RegexOptions.CultureInvariant)]
    private static partial Regex NameForm { get; }

    public static bool IsDriverName(string name) => NameForm.IsMatch(name);

    public override Task<GetPluginInfoResponse> GetPluginInfo(GetPluginInfoRequest request, ServerCallContext context) =>
        Task.FromResult(new GetPluginInfoResponse { Name = driverName, VendorVersion = VersionRecord.Own.Version });

    public override Task<GetPluginCapabilitiesResponse> GetPluginCapabilities(
        GetPluginCapabilitiesRequest request, ServerCallContext context) =>
        Task.FromResult(new GetPluginCapabilitiesResponse
        {
            Capabilities =
            {
                new PluginCapability { Service = new() { Type = PluginCapability.Types.Service.Types.Type.ControllerService } },
                new PluginCapability { VolumeExpansion = new() { Type = PluginCapability.Types.VolumeExpansion.Types.Type.Online } },
            },
        });

    // Ready even while no gateway answers: a restart of the driver would not bring one back.
    public override Task<ProbeResponse> Probe(ProbeRequest request, ServerCallContext context) =>
        Task.FromResult(new ProbeResponse { Ready = true });
}
