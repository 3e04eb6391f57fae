using Gateway.Lab;
using k8s;
using k8s.Models;

namespace Gateway.Containers.Helm;

/// <summary>What can be said of the chart without a cluster.</summary>
[TestFixture, Category("Promise")]
public sealed class ChartTests
{
    internal static readonly string Chart = Path.Combine(LabRun.Repository, "container/chart");

    [TestCase("image.tag=1.2")]
    [TestCase("node.replicas=2,witness.enabled=true")]
    [TestCase("node.replicas=1,etcd.replicas=1,gateway.replicas=1,csi.enabled=false,networkPolicy.enabled=false")]
    [TestCase("node.replicas=6,volumes.files.protection=4+2,volumes.more.storageClass.parameters.maxFiles=1000000")]
    [TestCase("etcd.endpoints={https://etcd:2379},etcd.tlsSecret=tls,existingSecret=own,console.tlsSecret=web,image.pullSecrets={pull}")]
    [TestCase("ipFamily=IPv6,service.type=LoadBalancer,networkPolicy.nfsClients={fd00::/8},csi.node.namespace=kube-system")]
    public void The_chart_passes_the_linter_and_has_only_known_fields(string values)
    {
        HostCommand.Run("helm", "lint", "--strict", Chart, "--set", $"image.repository=nasgate,{values}");
        var containers = PodsOf(Render(values)).SelectMany(pod => pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? []));
        Assert.That(containers.Select(container => container.Image), Is.Not.Empty.And.All.Match(@":v?\d[\d.]*$"));
    }

    [TestCase("image.repository=", "set image.repository")]
    [TestCase("image.repository=nasgate:1", "use image.tag")]
    [TestCase("image.tag=latest", "must name a version")]
    [TestCase("node.replica=4", "replica")]
    [TestCase("node.replicas=2", "go together")]
    [TestCase("node.replicas=4", "cannot be undone")]
    [TestCase("volumes.files.protection=4+2", "at least 6")]
    [TestCase("volumes.etcd.protection=3", "another Service")]
    [TestCase("gateway.settings.exports=null", "exports", Description = "the default export would admit every pod as root")]
    public void A_mistake_is_refused(string values, string reason)
    {
        var (code, output) = Template(values);
        Assert.That(code, Is.Not.Zero);
        Assert.That(output, Does.Contain(reason));
    }

    [Test]
    public void Only_the_node_plugin_is_privileged_and_the_driver_has_no_secret()
    {
        var pods = PodsOf(Render("csi.enabled=true"));
        Assert.That(Having(container => container.SecurityContext.AllowPrivilegeEscalation != false), Is.EquivalentTo(["plugin", "statd"]));
        Assert.That(
            Having(container => container.VolumeMounts.Any(mount => mount.Name is "given" or "secrets")),
            Is.EquivalentTo(["gateway", "node", "setup"]));

        IEnumerable<string> Having(Func<V1Container, bool> holds) => pods.SelectMany(pod => pod.Spec.Containers).Where(holds).Select(one => one.Name);
    }

    [Test]
    public void Gateways_may_write_only_the_endpoints_of_their_volumes()
    {
        var rules = Render("volumes.more.protection=").OfType<V1Role>().Where(role => role.Name().Contains("gateway")).SelectMany(role => role.Rules);
        Assert.That(rules.Single().ResourceNames, Is.EqualTo(["nasgate", "nasgate-more"]));
    }

    [Test]
    public void The_snapshotter_runs_only_where_its_API_exists()
    {
        Assert.That(Template("csi.enabled=true").Output, Does.Not.Contain("csi-snapshotter"));
        Assert.That(
            Template("csi.enabled=true", "--api-versions", "snapshot.storage.k8s.io/v1").Output,
            Does.Contain("csi-snapshotter").And.Contain("kind: VolumeSnapshotClass"));
    }

    private static (int Code, string Output) Template(string values, params string[] options) =>
        HostCommand.Try("helm", ["template", "nasgate", Chart, "--set", $"image.repository=nasgate,{values}", .. options]);

    private static List<object> Render(string values)
    {
        var (code, output) = Template(values);
        Assert.That(code, Is.Zero, output);
        return KubernetesYaml.LoadAllFromString(output, strict: true);
    }

    private static List<V1PodTemplateSpec> PodsOf(List<object> all) =>
    [
        .. all.OfType<V1Deployment>().Select(one => one.Spec.Template), .. all.OfType<V1StatefulSet>().Select(one => one.Spec.Template),
        .. all.OfType<V1DaemonSet>().Select(one => one.Spec.Template), .. all.OfType<V1Job>().Select(one => one.Spec.Template),
    ];
}
