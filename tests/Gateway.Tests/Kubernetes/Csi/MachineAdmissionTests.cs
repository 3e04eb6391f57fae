using Gateway.Cluster.Records;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Services;
using k8s.Models;

namespace Gateway.Tests.Kubernetes.Csi;

public sealed class MachineAdmissionTests
{
    [Test]
    public void Only_a_Node_that_is_deleted_or_out_of_service_loses_its_locks()
    {
        string[] admitted = ["same", "moved", "unreachable", "without-plugin", "off", "deleted"];
        var (put, remove) = MachineAdmission.Compare(
            [.. admitted.Select(name => new ClaimMachine(name, name, ["10.0.0.1"]))],
            [Node("same"), Node("moved"), Node("new"), Node("unreachable", "unreachable"), Node("without-plugin"), Node("off", "out-of-service")],
            [Lease("same"), Lease("moved", "10.0.0.1,10.1.0.1"), Lease("new"), Lease("unreachable"), Lease("off"), Lease("deleted"), Lease("no-node")]);

        Assert.That(put.Select(machine => machine.Name), Is.EqualTo(["moved", "new"]));
        Assert.That(remove, Is.EqualTo(["off", "deleted"]));
    }

    private static V1Node Node(string name, string? taint = null) => new()
    {
        Metadata = new() { Name = name },
        Spec = new() { Taints = taint is null ? null : [new() { Key = $"node.kubernetes.io/{taint}" }] },
    };

    private static V1Lease Lease(string name, string addresses = "10.0.0.1") => new()
    {
        Metadata = new() { Name = name, Annotations = new Dictionary<string, string> { [MachineLease.AddressesAnnotation] = addresses } },
        Spec = new() { HolderIdentity = name },
    };
}
