namespace Gateway.Lab.Faults;

/// <summary>MinIO on the loopback device of a machine, with the certificate of a private authority.</summary>
[TestFixture, Category("Faults")]
public sealed class BucketTlsTests
{
    private const string Server = "127.0.0.1:9000";
    private const string KeyId = "lab";
    private const string Secret = "lab-secret";

    private LabMachines _machines = null!;
    private HostProcess? _minio;

    private string Authority => _machines.Directory["ca.crt"];

    private string[] Bucket => ["s3://bucket/office", "--endpoint", $"https://{Server}", "--credentials", _machines.Directory["s3"]];

    [SetUp]
    public async Task StartAsync()
    {
        _machines = new LabMachines();
        var root = _machines.Directory.Root;
        await _machines.ShellAsync(1, $$"""
            command -v minio || { echo 'minio is not on PATH; ./test part BucketTlsTests installs it if micromamba is'; exit 1; }
            cd {{root}}; umask 077; mkdir certs
            echo {{KeyId}}:{{Secret}} > s3
            issue() { openssl req -x509 -newkey rsa:2048 -nodes -days 2 "$@"; }
            issue -subj /CN=authority -keyout ca.key -out ca.crt
            issue -subj /CN=minio -keyout certs/private.key -out certs/public.crt -CA ca.crt -CAkey ca.key \
              -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
            """);

        // Without the environment of the user, whose settings could point it to other hosts.
        _minio = new HostProcess(
            [
                .. _machines.PrefixOf(1), "env", "-i", $"PATH={Environment.GetEnvironmentVariable("PATH")}", $"HOME={root}",
                $"MINIO_ROOT_USER={KeyId}", $"MINIO_ROOT_PASSWORD={Secret}", "MINIO_UPDATE=off", "MINIO_BROWSER=off", "MINIO_CI_CD=on",
                "minio", "server", "--quiet", "--address", Server, "--certs-dir", "certs", "objects",
            ],
            workingDirectory: root);
        string[] create =
        [
            .. _machines.PrefixOf(1).Skip(1), "curl", "-fsS", "--noproxy", "*", "--cacert", Authority, "--aws-sigv4", "aws:amz:us-east-1:s3",
            "-u", $"{KeyId}:{Secret}", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-X", "PUT", $"https://{Server}/bucket",
        ];
        var last = (Code: -1, Output: "");
        var isCreated = await Poll.UntilAsync(() => Task.FromResult((last = HostCommand.Try("ip", create)).Code == 0), Nasgate.StartMax);
        Assert.That(isCreated, () => $"{last.Output}\n{_minio.Tail}");
    }

    [TearDown]
    public void Stop()
    {
        _minio?.Dispose();
        _machines.Dispose();
    }

    [Test]
    public async Task A_bucket_is_refused_until_its_authority_is_trusted()
    {
        var (key, local) = (_machines.Directory["key"], _machines.Directory["local"]);
        var trust = new Dictionary<string, string> { ["SSL_CERT_FILE"] = Authority };
        await _machines.UpAsync(1);
        await RefusesAsync(["backup", "add", .. Bucket], Server);

        await _machines[1].KillAsync();
        _machines.Environments[1] = trust;
        await _machines.UpAsync(1);
        const string otherName = "localhost:9000";
        await RefusesAsync(["backup", "add", .. Bucket.Select(word => word.Replace(Server, otherName, StringComparison.Ordinal))], otherName);
        await _machines.RunAsync(1, ["backup", "add", .. Bucket]);
        await _machines.ShellAsync(1, $"""
            head -c 20M /dev/urandom > {local}
            nasgate file put /random --from {local}
            nasgate backup key > {key}
            nasgate backup sync
            """);

        await _machines[1].KillAsync();
        Directory.Delete(_machines.DataOf(1), recursive: true);
        string[] restore = ["backup", "restore", .. Bucket, "--key-file", key];
        _machines.Environments.Remove(1);
        await RefusesAsync(restore, Server);
        _machines.Environments[1] = trust;
        await _machines.RunAsync(1, restore);
        await _machines.UpAsync(1);
        await _machines.ShellAsync(1, $"nasgate file get /random | cmp - {local}");
    }

    private async Task RefusesAsync(string[] command, string server) => Assert.That(
        await _machines.TryAsync(1, command),
        Is.EqualTo((1, $"nasgate: the certificate of {server} is not trusted: check its name and dates, and install its authority on this machine")));
}
