using System.Net.Sockets;
using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;
using Grpc.Net.Client;
using k8s;
using k8s.Models;

namespace Gateway.Containers.Helm;

/// <summary>
/// Does the work of the provisioner, the resizer and the snapshotter on the socket of the controller's pod. Their images are only in a
/// registry, and the cluster has none.
/// </summary>
internal sealed class Sidecars(LabKubernetes cluster, Release release)
{
    private static readonly VolumeCapability Capability = new()
    {
        Mount = new(),
        AccessMode = new() { Mode = VolumeCapability.Types.AccessMode.Types.Mode.MultiNodeMultiWriter },
    };

    /// <summary>Creates a claim, and the volume that it is bound to.</summary>
    public async Task<Volume> ClaimAsync(string name, long bytes, VolumeContentSource? source = null, string storageClass = "nasgate")
    {
        var request = new CreateVolumeRequest
        {
            Name = $"pvc-{name}",
            CapacityRange = new() { RequiredBytes = bytes },
            VolumeCapabilities = { Capability },
            VolumeContentSource = source,
            Parameters = { cluster.Get<V1StorageClass>($"storageclass {storageClass}").Parameters },
        };
        var volume = (await CallAsync(driver => driver.CreateVolume(request))).Volume;
        Bind(name, volume, storageClass);
        return volume;
    }

    public void Bind(string name, Volume volume, string storageClass, string mountOptions = "") => cluster.Apply($$"""
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: pvc-{{name}} }
        spec:
          storageClassName: {{storageClass}}
          claimRef: {namespace: default, name: {{name}} }
          accessModes: [ReadWriteMany]
          capacity: {storage: {{volume.CapacityBytes}} }
          mountOptions: [{{mountOptions}}]
          csi:
            driver: csi.nasgate.io
            volumeHandle: {{volume.VolumeId}}
            volumeAttributes: {{KubernetesJson.Serialize(volume.VolumeContext.ToDictionary())}}
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: {{name}} }
        spec:
          storageClassName: {{storageClass}}
          accessModes: [ReadWriteMany]
          resources: {requests: {storage: {{volume.CapacityBytes}} } }
        """);

    /// <summary>Repeats the call as long as the sidecars would expect it to succeed.</summary>
    public async Task<T> CallAsync<T>(Func<Controller.ControllerClient, T> call)
    {
        using var channel = Connect();
        T response = default!;
        await LabKubernetes.UntilAsync(TryCall, "the controller answers");
        return response;

        bool TryCall()
        {
            try
            {
                response = call(new Controller.ControllerClient(channel));
                return true;
            }
            catch (RpcException error) when (error.StatusCode is StatusCode.Aborted or StatusCode.Unavailable)
            {
                return false;
            }
        }
    }

    // The path itself is too long for a socket address.
    private GrpcChannel Connect()
    {
        var (pod, link) = (release.Pods("csi-controller").Single(), cluster.Files["csi.sock"]);
        File.Delete(link);
        File.CreateSymbolicLink(link, $"cluster/{pod.Spec.NodeName}/lib/kubelet/pods/{pod.Uid()}/volumes/kubernetes.io~empty-dir/socket/csi.sock");
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, stop) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(link), stop);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        return GrpcChannel.ForAddress("http://localhost", new() { HttpHandler = handler, DisposeHttpClient = true });
    }
}
