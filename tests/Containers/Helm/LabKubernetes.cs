using Gateway.Containers.Compose;
using Gateway.Lab;
using k8s;

namespace Gateway.Containers.Helm;

/// <summary>The cluster of <c>k8s.sh</c>, with the images of <c>images.sh</c>. Only the machine m9 can mount NFS.</summary>
internal sealed class LabKubernetes : IDisposable
{
    public static readonly string Folder = Path.Combine(LabRun.Repository, "tests/Containers/Helm");

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public LabDirectory Files { get; } = new();

    public static async Task UntilAsync(Func<bool> holds, string what) =>
        Assert.That(await Poll.UntilAsync(() => Task.FromResult(holds()), Patience), what);

    /// <summary>Null when it runs, and otherwise why it cannot run on this machine.</summary>
    public async Task<string?> StartAsync()
    {
        if (!Directory.Exists("/sys/fs/cgroup/memory")) return "its machines need cgroups v1";
        if (HostCommand.Try("sh", "-c", "command -v micromamba").Code != 0) return "micromamba, which installs Kubernetes, is missing";

        await Published.MakeAsync();
        await using (var docker = new DockerDaemon())
        {
            if (await docker.StartAsync() is not null) return "no Docker daemon can run here, to build the images";
            HostCommand.Run(Path.Combine(Folder, "images.sh"), Files["images.tar"]);
        }

        Run("install");
        Run("up");
        Run("load", Files["images.tar"]);
        Run("start", "9");
        return null;
    }

    public (int Code, string Output) Try(params string[] words) =>
        HostCommand.Try("env", [$"K8S_WORK={Files.Root}", $"LAB_NS=ngl-{LabRun.Name}-k8s", Path.Combine(Folder, "k8s.sh"), .. words]);

    public string Run(params string[] words)
    {
        var (code, output) = Try(words);
        Assert.That(code, Is.Zero, $"{string.Join(' ', words)}: {output}");
        return output.Trim();
    }

    public string Kubectl(string line) => Run(["kubectl", .. line.Split(' ')]);

    public T Get<T>(string what) => KubernetesJson.Deserialize<T>(Kubectl($"get {what} -o json"));

    public void Apply(string yaml)
    {
        File.WriteAllText(Files["apply.yaml"], yaml);
        Kubectl($"apply -f {Files["apply.yaml"]}");
    }

    public void Dispose()
    {
        Run("down");
        Files.Dispose();
    }
}
