using k8s.Models;

namespace Gateway.Containers.Helm;

/// <summary>The release <c>nasgate</c> in the namespace <c>nasgate</c>.</summary>
internal sealed class Release(LabKubernetes cluster)
{
    public (int Code, string Output) TryHelm(string verb, string values) => cluster.Try(
    [
        "exec", "helm", "-n", "nasgate", .. verb.Split(' '), "nasgate", ChartTests.Chart, "--wait", "--timeout=8m",
        "-f", Path.Combine(LabKubernetes.Folder, "values.yaml"), "--set", values,
    ]);

    public void Helm(string verb, string values)
    {
        var (code, output) = TryHelm(verb, values);
        Assert.That(code, Is.Zero, output);
    }

    /// <summary>The pods of a component that are ready, and not being deleted.</summary>
    public List<V1Pod> Pods(string component) =>
    [
        .. cluster.Get<V1PodList>($"pods -A -l app.kubernetes.io/component={component}").Items.Where(pod =>
            pod.DeletionTimestamp() is null && pod.Status.Conditions?.Any(one => one is { Type: "Ready", Status: "True" }) == true),
    ];

    /// <summary>The pod that a Service leads to.</summary>
    public V1Pod Owner(string service = "nasgate")
    {
        var address = cluster.Get<V1EndpointSlice>($"-n nasgate endpointslice {service}").Endpoints.Single().Addresses.Single();
        return Pods("gateway").Single(pod => pod.Status.PodIP == address);
    }

    /// <summary>A gateway that does not own the first volume.</summary>
    public V1Pod Standby()
    {
        var owner = Owner().Name();
        return Pods("gateway").First(pod => pod.Name() != owner);
    }

    /// <summary>Runs a command at the standby, which must ask the owner.</summary>
    public string Nasgate(string line) => cluster.Kubectl($"-n nasgate exec {Standby().Name()} -- nasgate {line}");

    public Task UntilHealthyAsync(int nodes = 3) => LabKubernetes.UntilAsync(
        () => Pods("gateway").Count == 2 && Pods("node").Count == nodes && Pods("etcd").Count == 3 && Pods("csi-controller").Count == 1,
        "all pods are ready");
}
