using System.Net;
using System.Net.Sockets;
using Gateway.Hosting.Serving;
using Gateway.Kubernetes.Csi.V1;
using Gateway.Network.Sockets;
using Grpc.Core;
using Mode = Gateway.Kubernetes.Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>The arguments of mount(2) for a claim.</summary>
/// <param name="Options">Those of the StorageClass that are not <paramref name="Flags"/>. The kernel checks them.</param>
internal sealed record NfsMount(HostPort Server, string Path, ulong Flags, IReadOnlyList<string> Options)
{
    private const int StandardPort = 2049;
    private const ulong ReadOnly = 1;

    // The options that mount(8) would turn into flags.
    private static readonly Dictionary<string, ulong> FlagOptions = new()
    {
        ["defaults"] = 0,
        ["rw"] = 0,
        ["ro"] = ReadOnly,
        ["nosuid"] = 2,
        ["nodev"] = 4,
        ["noexec"] = 8,
        ["sync"] = 16,
        ["noatime"] = 1 << 10,
        ["nodiratime"] = 1 << 11,
        ["relatime"] = 1 << 21,
    };

    public string Source => $"{MountCommand.Bracketed(Server.Host)}:{Path}";

    public bool IsReadOnly => (Flags & ReadOnly) != 0;

    public bool HasLocks => !Options.Contains("nolock");

    /// <exception cref="RpcException">INVALID_ARGUMENT.</exception>
    public static NfsMount Of(NodePublishVolumeRequest request)
    {
        VolumeCapabilities.Require(request.VolumeCapability);
        var (context, capability) = (request.VolumeContext, request.VolumeCapability);
        if (!HostPort.TryParse(context.GetValueOrDefault("server", ""), StandardPort, out var server))
            throw CsiErrors.Invalid("the volume context needs server: a host name or an address");
        if (context.GetValueOrDefault("path", "") is not ['/', ..] path || path.Contains('\0', StringComparison.Ordinal))
            throw CsiErrors.Invalid("the volume context needs path: what is mounted");

        var options = capability.Mount.MountFlags.SelectMany(text => text.Split(',', StringSplitOptions.RemoveEmptyEntries)).ToList();
        if (options.Find(option => option.Split('=') is ["vers" or "nfsvers", not "3"]) is { } version)
            throw CsiErrors.Invalid($"the mount option {version} is not supported: Nasgate serves NFS version 3");

        var isReadOnly = request.Readonly || capability.AccessMode.Mode is Mode.SingleNodeReaderOnly or Mode.MultiNodeReaderOnly;
        var flags = options.Aggregate(isReadOnly ? ReadOnly : 0, (all, option) => all | FlagOptions.GetValueOrDefault(option));
        return new NfsMount(server, path, flags, [.. options.Except(FlagOptions.Keys)]);
    }

    /// <summary>The kernel resolves no names, so it needs the server's address. A later option overrides an earlier one.</summary>
    public string DataFor(IPAddress address)
    {
        var protocol = address.AddressFamily == AddressFamily.InterNetworkV6 ? "tcp6" : "tcp";
        var usual = $"vers=3,hard,proto={protocol},mountproto={protocol},port={Server.Port},mountport={Server.Port}";
        return string.Join(',', [usual, .. Options, $"addr={address}"]);
    }
}
