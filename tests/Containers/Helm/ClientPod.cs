using System.Globalization;

namespace Gateway.Containers.Helm;

/// <summary>A pod without root on the machine that can mount. Each of its claims is at <c>/NAME</c>.</summary>
internal sealed class ClientPod
{
    private readonly LabKubernetes _cluster;
    private readonly string _name;
    private int _reported;

    public ClientPod(LabKubernetes cluster, string name, params string[] claims)
    {
        (_cluster, _name) = (cluster, name);
        var mounts = claims.Select(claim => $"{{name: {claim}, mountPath: /{claim}}}");
        var volumes = claims.Select(claim => $"{{name: {claim}, persistentVolumeClaim: {{claimName: {claim}}}}}");
        cluster.Apply($$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{name}} }
            spec:
              nodeName: m9
              securityContext: {runAsUser: 2000, fsGroup: 3000}
              containers:
                - name: client
                  image: localhost/sidecar:1
                  volumeMounts: [{name: script, mountPath: /script}, {{string.Join(", ", mounts)}}]
              volumes: [{name: script, hostPath: {path: {{LabKubernetes.Folder}} } }, {{string.Join(", ", volumes)}}]
            """);
        cluster.Kubectl($"wait --for condition=Ready pod/{name} --timeout=5m");
    }

    public string Shell(string script) => _cluster.Run("kubectl", "exec", _name, "--", "timeout", "-s", "KILL", "120", "sh", "-c", script);

    /// <summary>Runs <c>client.pl</c>.</summary>
    public string Run(string arguments) => Shell($"perl /script/client.pl {arguments}");

    public void Start(string verb, string path) => Shell($"perl /script/client.pl {verb} {path} >/tmp/{verb} 2>>/tmp/errors &");

    /// <summary>Waits until the writer goes on, and returns the seconds of its longest step since the last call.</summary>
    public async Task<double> FollowWriterAsync()
    {
        var steps = ReadSteps();
        var before = steps.Length;
        await LabKubernetes.UntilAsync(() => (steps = ReadSteps()).Length > before + 20, "the writer goes on");
        var longest = steps[_reported..].Max(step => double.Parse(step.Split(' ')[1], CultureInfo.InvariantCulture));
        _reported = steps.Length;
        return longest;
    }

    /// <summary>Ends <c>hold</c>, and returns the seconds until <c>wait</c> had the lock.</summary>
    public async Task<string> ReleaseLockAsync()
    {
        Assert.That(Shell("cat /tmp/wait /tmp/errors; cp -f /proc/uptime /tmp/released; touch /tmp/release"), Is.Empty, "it still waits");
        var seconds = "";
        await LabKubernetes.UntilAsync(() => (seconds = Shell("cat /tmp/wait")).Length > 0, "the waiting lock is granted");
        return seconds;
    }

    /// <summary>Returns the number of acknowledged records.</summary>
    public async Task<int> StopWriterAsync()
    {
        Shell("touch /tmp/stop");
        await LabKubernetes.UntilAsync(() => ReadSteps() is [.., "stopped"], "the writer stops");
        return ReadSteps().Length - 1;
    }

    private string[] ReadSteps()
    {
        Assert.That(Shell("cat /tmp/errors"), Is.Empty);
        return Shell("cat /tmp/write").Split('\n');
    }
}
