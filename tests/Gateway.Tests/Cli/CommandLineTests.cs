using System.Net;
using System.Net.Sockets;
using System.Text;
using Gateway.Cli;
using Gateway.Cluster.Records;
using Gateway.EtcdServer;
using Gateway.Settings;

namespace Gateway.Tests.Cli;

/// <summary>Runs the real command line. A wrong option or value gives one clear line and exit code 2, wherever it was set.</summary>
public sealed class CommandLineTests
{
    private readonly Dictionary<string, string> _environment = [];
    private readonly StringWriter _errors = new();
    private string _directory = "";

    /// <summary>Every setting of every command, with values that it refuses.</summary>
    internal static readonly (string Command, string Name, string[] Wrong)[] Settings =
    [
        ("up", "listen", ["nowhere", "1.2.3", "10.0.0.1:80", "host.example"]),
        ("up", "nfs-port", ["many", "0", "-1", "65536", "1.5", " 80", "0x50"]),
        ("up", "http-port", ["many", "0", "65536"]),
        ("up", "https-port", ["many", "65536"]),
        ("up", "nodes", ["0", "2", "9", "-3", "three", "a=127.0.0.1:1"]),
        ("up", "witness", ["perhaps", "node3"]),
        ("up", "smb-port", ["0", "65536", "445x"]),
        ("up", "memory", ["599M", "much", "1.500G"]),
        ("up", "shares", ["IPC$", "a,A", "a=../b", "a=b:nonsense"]),
        ("up", "smb-encrypt", ["perhaps"]),
        ("up", "address", ["files", "files=10.0.0.50@eth0"]),
        ("up", "on-acquire", ["/no/such/program"]),
        ("up", "on-release", ["/no/such/program"]),
        ("up", "ready-port", ["0", "none"]),
        ("up", "metrics-port", ["0", "none"]),
        ("up", "smb-signing", ["off"]),
        ("up", "smb-multichannel", ["perhaps"]),
        ("up", "allow-anonymous-list", ["2"]),
        ("up", "smb-test-fsctl", ["yes"]),
        ("up", "portmap", ["maybe", "1"]),
        ("up", "owner", ["nas", "-1", "65534", "4294967295"]),
        ("up", "log-output", ["syslog"]),
        ("serve", "log-output", ["syslog"]),
        ("node", "log-output", ["syslog"]),
        ("up", "log-level", ["loud", "7", "none"]),
        ("serve", "listen", ["nowhere"]),
        ("serve", "nfs-port", ["70000"]),
        ("serve", "http-port", ["x"]),
        ("serve", "https-port", ["x"]),
        ("serve", "smb-port", ["0", "65536", "445x"]),
        ("serve", "memory", ["0"]),
        ("serve", "shares", ["IPC$", "a,A", "a=../b", "a=b:nonsense"]),
        ("serve", "smb-encrypt", ["perhaps"]),
        ("serve", "address", ["files", "files=10.0.0.50@eth0", "files=127.0.0.1/8@lo"]),
        ("serve", "on-acquire", ["/no/such/program", "/proc/version"]),
        ("serve", "on-release", ["/no/such/program", "/"]),
        ("serve", "ready-port", ["0", "none"]),
        ("serve", "metrics-port", ["65536"]),
        ("serve", "smb-signing", ["off"]),
        ("serve", "smb-multichannel", ["perhaps"]),
        ("serve", "allow-anonymous-list", ["2"]),
        ("serve", "smb-test-fsctl", ["yes"]),
        ("serve", "portmap", ["2"]),
        ("serve", "owner", ["nas"]),
        ("serve", "log-level", ["critical!"]),
        ("serve", "nodes", ["a", "a=1:2:3", "a=127.0.0.1", "a=127.0.0.1:0", "=127.0.0.1:1", "a/b=127.0.0.1:1",
            "a=127.0.0.1:1,a=127.0.0.1:2", "a=127.0.0.1:1,b=127.0.0.1:1", "a=127.0.0.1:1,", "a=127.0.0.1:1/wit"]),
        ("serve", "id", ["a/b"]),
        ("serve", "advertise", ["10.0.1", "host:0", "host:", "a/b", "[10.0.0.1]"]),
        ("serve", "replicas", ["0", "2", "9"]),
        ("up", "majority-reads", ["perhaps"]),
        ("serve", "majority-reads", ["perhaps"]),
        ("serve", "kubernetes-services", ["files", "files=nasgate", "files=a.b,more=a.b", "files=a.b,files=c.b"]),
        ("serve", "hosts-by-name", ["perhaps"]),
        ("serve", "lock-relay-port", ["65536", "x"]),
        ("serve", "control", ["etcd", "etcd=", "h1:2379", "etcd=ftp://h1:1", "etcd=https://h1:2379,", "etcd=http://h1:1/x", "etcd=http://u@h1:1",
            "etcd=h1:2379,h1:2379", "consul=http://h1:1"]),
        ("node", "id", ["a/b", ".", "-x", "a b"]),
        ("node", "listen", ["127.0.0.1", "127.0.0.1:0", "somewhere:1", "7001"]),
        ("node", "metrics-port", ["0", "9x"]),
        ("node", "advertise", ["10.0.0.1", "10.0.0.1:0", "host", "host:0", "10.0.1:1"]),
        ("node", "control", ["etcd", "etcd=", "h1:2379", "etcd=ftp://h1:1", "etcd=https://h1:2379,", "etcd=http://h1:1/x", "etcd=http://u@h1:1",
            "etcd=h1:2379,h1:2379", "consul=http://h1:1"]),
        ("node", "witness", ["perhaps"]),
        ("node", "location", ["a/b/c/d", "a b", "a//b"]),
        ("node", "weight", ["0", "101", "heavy"]),
        ("node", "log-level", ["9"]),
        ("status", "http-port", ["0", "http"]),
        ("verify", "http-port", ["0", "http"]),
        ("heal", "http-port", ["0", "http"]),
        ("history", "http-port", ["0", "http"]),
        ("restore", "http-port", ["0", "http"]),
        ("deleted", "http-port", ["0", "http"]),
        ("console", "http-port", ["0"]),
        ("certificate", "http-port", ["0"]),
        ("top", "http-port", ["0"]),
        ("clients", "http-port", ["0"]),
        ("opens", "http-port", ["0"]),
        ("locks", "http-port", ["0"]),
        ("audit", "http-port", ["0"]),
    ];

    [SetUp]
    public void Create()
    {
        _directory = Directory.CreateTempSubdirectory("nasgate-cli").FullName;
        _environment.Clear();
        _errors.GetStringBuilder().Clear();
    }

    [TearDown]
    public void Clean() => Directory.Delete(_directory, recursive: true);

    public static IEnumerable<TestCaseData> WrongValues() =>
        from setting in Settings
        from value in setting.Wrong
        from source in new[] { "option", "variable", "file" }
        select new TestCaseData(setting.Command, setting.Name, value, source);

    [TestCaseSource(nameof(WrongValues))]
    public async Task A_wrong_value_is_one_line(string command, string name, string value, string source)
    {
        List<string> arguments = [.. Complete(command, name)];
        switch (source)
        {
            case "option":
                arguments.Add($"--{name}={value}");
                break;
            case "variable":
                _environment["NASGATE_" + name.Replace('-', '_').ToUpperInvariant()] = value;
                break;
            default:
                arguments.AddRange(["--config", Write($$"""{ "{{Camel(name)}}": "{{value}}" }""")]);
                break;
        }

        await ExpectUsageAsync(arguments, $"'{value}' is not ");
    }

    [TestCase("up --no-such-option")]
    [TestCase("up --nfs-port")]
    [TestCase("up --nfs-port 1 --nfs-port 2")]
    [TestCase("up extra")]
    [TestCase("up --id a")]
    [TestCase("up --address files=10.0.0.50/24@eth0")]
    [TestCase("up --listen 0.0.0.0 --address files=fd00::50/64@eth0")]
    [TestCase("up --nodes 1 --witness")]
    [TestCase("serve --nodes a=127.0.0.1:1/witness")]
    [TestCase("serve --nodes a=127.0.0.1:1,b=127.0.0.1:2/witness,c=127.0.0.1:3/witness")]
    [TestCase("serve --nodes a=127.0.0.1:1 --witness")]
    [TestCase("no-such-command")]
    [TestCase("")]
    [TestCase("serve")]
    [TestCase("serve --control etcd=h:1")]
    [TestCase("serve --id a --control etcd=h:1 --control-ca c")]
    [TestCase("serve --id a --control etcd=https://h:1 --control-cert c")]
    [TestCase("serve --nodes a=127.0.0.1:1 --control-credentials c")]
    [TestCase("node --id a --listen 0.0.0.0:7001 --control etcd=h:1")]
    [TestCase("node --id a")]
    [TestCase("node --listen 127.0.0.1:7001")]
    [TestCase("node --nfs-port 1")]
    [TestCase("node --id a --listen 127.0.0.1:7001 --tls-cert c --tls-key k")]
    [TestCase("serve --nodes a=127.0.0.1:1 --tls-ca c")]
    [TestCase("up --tls-ca c --tls-cert c --tls-key k")]
    [TestCase("status extra")]
    [TestCase("status --json=perhaps")]
    [TestCase("verify a b")]
    [TestCase("heal a b")]
    [TestCase("user")]
    [TestCase("user add")]
    [TestCase("user add a b")]
    [TestCase("user add a --uid x")]
    [TestCase("user add a --uid -1")]
    [TestCase("user add a --groups 1,,2 --password-stdin")]
    [TestCase("user list extra")]
    [TestCase("user remove")]
    [TestCase("user rename a")]
    public Task A_wrong_option_is_one_line(string line) =>
        ExpectUsageAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), "");

    [TestCase("verify --listen d", "'verify' has no option --listen")]
    [TestCase("verify --listen", "'verify' has no option --listen")]
    [TestCase("quota set user ann --hrad=5G", "'set' has no option --hrad; did you mean --hard?")]
    [TestCase("--volume=v snapshot list", "--volume must follow 'list'")]
    [TestCase("--data d usr list", "unknown command 'usr'; did you mean 'user'?")]
    [TestCase("--data d --json user", "'user' needs a command")]
    [TestCase("--data d", "specify a command")]
    [TestCase("group set staff", "'group' has add, list, show, remove, add-member, remove-member; to change its members, use 'group add-member")]
    [TestCase("token edit a", "'token' has add, list, show, remove; a token cannot be changed")]
    [TestCase("group passwd a", "'group' has add, list, show, remove")]
    [TestCase("file versions /a", "'file get PATH --at TIME'")]
    [TestCase("history /a", "'file get PATH --at TIME'")]
    [TestCase("history show /a", "'file get PATH --at TIME'")]
    [TestCase("quota set /docs --hard 1G", "Example: nasgate quota set directory /Sales --hard 50G")]
    [TestCase("restore /a", "Example: nasgate restore /Sales/offer.odt --at 2h")]
    [TestCase("deleted list /a", "Example: nasgate deleted /Sales")]
    [TestCase("job watch 1", "'job show ID --wait'")]
    [TestCase("machine replace a d", "'invite' adds a machine")]
    [TestCase("usr list --json", "unknown command 'usr'; did you mean 'user'?")]
    [TestCase("snapshot craete", "did you mean 'snapshot add'?")]
    [TestCase("snapshot restore a", "did you mean 'restore'?")]
    [TestCase("health", "did you mean 'status'?")]
    [TestCase("setting mial", "did you mean 'setting set mail'?")]
    [TestCase("group frobnicate", "'group' has add, list, show, remove")]
    [TestCase("group", "'group' needs a command: add, list, show, remove")]
    [TestCase("user add a --uid x", "--uid: 'x' is not a whole number from 0 to 4294967295")]
    [TestCase("user set a --role viewer,operator", "--role: 'viewer,operator' is not one of none, viewer, operator, administrator")]
    [TestCase("token create a --role 7", "--role: '7' is not one of")]
    [TestCase("quota set dir /a --hard 1G", "'dir' is not one of directory, user, group")]
    [TestCase("history on --keep 30", "--keep: '30' is not a duration: write a number and a unit")]
    [TestCase("alert silence a --hours 90min", "--hours: '90min' is not a whole number of hours")]
    [TestCase("quota set user ann --hard 1,500G", "--hard: '1,500G' is ambiguous")]
    [TestCase("deleted --since 01/02/2026", "--since: '01/02/2026' is not a time")]
    [TestCase("up --no-such-option", "'up' has no option --no-such-option")]
    [TestCase("quota set /backups --hard 5G", "'set' needs KIND: directory, user or group; and NAME")]
    [TestCase("user add --uid 5", "'add' needs NAME")]
    [TestCase("cluster export", "'export' needs FILE: a new file")]
    public Task A_mistake_is_called_by_its_name(string line, string says) => ExpectUsageAsync(line.Split(' '), says);

    [TestCase("user delete ann", "user remove ann")]
    [TestCase("quota add x", "quota set x")]
    [TestCase("volume create rm", "volume add rm")]
    [TestCase("token rm list", "token remove list")]
    [TestCase("setting network on", "setting set network on")]
    [TestCase("setting remove mail", "setting remove mail")]
    [TestCase("user show --json", "user list --json")]
    [TestCase("user info --json ann", "user show --json ann")]
    [TestCase("history list", "history")]
    [TestCase("Nodes", "node list")]
    [TestCase("file rename a b", "file move a b")]
    [TestCase("volume rename a b", "volume rename a b")]
    [TestCase("Users ls", "user list")]
    [TestCase("snapshots --json", "snapshot list --json")]
    [TestCase("client list", "clients list")]
    [TestCase("nodes add n4", "node add n4")]
    [TestCase("help user add", "user add --help")]
    [TestCase("restore delete", "restore delete")]
    [TestCase("--data d --json status", "status --data d --json")]
    [TestCase("--config=c user --http-port 1 ls", "user list --config=c --http-port 1")]
    [TestCase("--data user users", "user list --data user")]
    [TestCase("--data d user show", "user list --data d")]
    [TestCase("--data d file get -- --data", "file get --data d -- --data")]
    [TestCase("--data d file get a --data e", "file get a --data e")]
    [TestCase("--json user show false", "user show --json True false")]
    [TestCase("--json false status", "status --json false")]
    [TestCase("node --data d --id a", "node --data d --id a")]
    [TestCase("--data d help user add", "user add --data d --help")]
    [TestCase("--data d version", "--version")]
    public void Synonyms_of_commands_are_understood(string typed, string meant) =>
        Assert.That(Synonyms.Resolve(Commands.Root(_ => null), typed.Split(' ')), Is.EqualTo(meant.Split(' ')));

    [Test]
    public void No_mistake_in_an_option_names_a_type_of_the_runtime()
    {
        var root = Commands.Root(_ => null);
        IEnumerable<string[]> Lines(System.CommandLine.Command command, string[] path) => command.Options
            .Select(option => (string[])[.. path, .. command.Arguments.Select(_ => "user"), option.Name, "?"])
            .Concat(command.Subcommands.SelectMany(below => Lines(below, [.. path, below.Name])));
        var mistakes = Lines(root, []).Select(line => UsageMistake.Of(root.Parse(line))).OfType<string>().ToList();
        Assert.That(mistakes, Has.Some.Contain("whole number").And.None.Match(@"System\.|Gateway\.|expected type"));
    }

    [Test]
    public async Task An_argument_that_begins_with_an_at_sign_is_not_a_file_of_arguments()
    {
        var port = "@" + Write($"{FreePort.Find()}");
        await ExpectUsageAsync(["status", "--http-port", port], $"'{port}' is not a port");
    }

    [TestCase("{ \"nfsprot\": 1 }", "\"nfsprot\"; did you mean \"nfsPort\"?")]
    [TestCase("{ \"exports\": [ { \"path\": \"files\" } ] }", "files")]
    [TestCase("{ \"exports\": [ { \"path\": \"/a\" }, { \"path\": \"/a/\" } ] }", "twice")]
    [TestCase("{ \"exports\": [ { \"path\": \"/a\", \"volume\": \"B/c\" } ] }", "not a valid volume name")]
    [TestCase("{ \"exports\": [ { \"path\": \"/a\", \"clients\": [ { \"match\": \"10.0.0.0/33\" } ] } ] }", "10.0.0.0/33")]
    [TestCase("{ \"exports\": [ { \"path\": \"/a\", \"clients\": [ { \"match\": \"*\", \"squash\": \"x\" } ] } ] }", "exports")]
    [TestCase("{ \"exports\": [ { \"path\": \"/a\", \"readOnly\": true } ] }", "exports[0].readOnly")]
    [TestCase("{ \"nfsPort\": { \"a\": 1 } }", "nfsPort")]
    [TestCase("{ \"nfsPort\": [1] }", "nfsPort")]
    [TestCase("{ \"nfsPort\": 0 }", "nfsPort")]
    [TestCase("{ \"nfsPort\": 2049.5 }", "'2049.5' is not a port")]
    [TestCase("{ \"nfsPort\": 1, \"nfsPort\": 2 }", "nfsPort")]
    [TestCase("{ \"nfsPort\": 1, \"NFSPort\": 2 }", "NFSPort")]
    [TestCase("{ \"shares\": [ { \"name\": \"a\" }, null ] }", "shares[1] is null")]
    [TestCase("{ \"shares\": { \"name\": \"a\" } }", "not a list")]
    [TestCase("{ \"shares\": [ \"a\" ] }", "\"shares[0]\" in the configuration file: 'a' is not an object")]
    [TestCase("{ \"shares\": [ { \"name\": \"a\", \"hide\": \"b\" } ] }", "\"shares[0].hide\" in the configuration file: this is not a list")]
    [TestCase("{ \"shares\": [ { \"name\": \"a\", \"readOnly\": \"yes\" } ] }", "'yes' is not true or false")]
    [TestCase("{ \"exports\": \"/a\" }", "not a list")]
    [TestCase("{ \"exports\": [ { \"path\": [ \"/a\" ] } ] }", "\"exports[0].path\" in the configuration file: this is not a single value")]
    [TestCase("{ \"exports\": [ { \"path\": \"/a\", \"clients\": [ { \"match\": \"*\", \"squash\": 7 } ] } ] }", "'7' is not None, Root or All")]
    [TestCase("{\n \"exports\": [\n  { \"path\" \"/a\" } ] }", "line 3, byte 12")]
    [TestCase("{ \"nfsPort\": 1", "not valid JSON")]
    [TestCase("[ 1 ]", "not valid JSON")]
    [TestCase("", "not valid JSON")]
    public Task A_wrong_file_is_one_line(string json, string says) =>
        ExpectUsageAsync(["up", "--data", _directory, "--config", Write(json)], says);

    [Test]
    public async Task A_file_that_is_not_there_is_one_line()
    {
        await ExpectUsageAsync(["up", "--config", Path.Combine(_directory, "none")], "none");
        await ExpectUsageAsync(["up", "--config", _directory], _directory);
        _environment["NASGATE_CONFIG"] = Path.Combine(_directory, "other");
        await ExpectUsageAsync(["status"], "other");
    }

    /// <summary>
    /// Settings that are not in the table above are paths or flags, which cannot be wrong. A configuration file may contain all
    /// settings.
    /// </summary>
    [Test]
    public void No_setting_is_forgotten()
    {
        string[] free =
        [
            "config", "data", "secret-file", "json", "now", "dry-run", "help", "version", "control-ca", "control-cert", "control-key", "control-credentials",
            "tls-ca", "tls-cert", "tls-key", "https-cert", "https-key", "nfs-cert", "nfs-key", "nfs-client-ca", "nfs-names", "yes",
        ];
        // What a command is asked for is no setting.
        string[] asked = ["at", "to", "since", "volume", "limit", "find", "path", "with", "did", "user", "before", "csv", "nfs", "fingerprint", "password-stdin", "token-stdin", "keep-permissions"];
        var root = Commands.Root(_ => null);
        var tested = Settings.Select(setting => (setting.Command, setting.Name));

        // The options of the commands that are left out are no settings, and join shares its settings with up.
        var all =
            from command in root.Subcommands
            where command.Name is not ("invite" or "join" or "recover" or "import" or "homes")
            from option in command.Options
            let name = option.Name.TrimStart('-')
            where !free.Contains(name) && (command.Name is "up" or "serve" or "node" || !asked.Contains(name))
            select (command.Name is "check" ? "up" : command.Name, name);

        // The check takes the settings of the start that it checks.
        Assert.That(all.Distinct(), Is.EquivalentTo(tested));
        foreach (var (_, name) in all)
            Assert.That(() => SettingSources.Open(Write($$"""{ "{{Camel(name)}}": "1" }"""), _ => null), Throws.Nothing);
    }

    [TestCase("status")]
    [TestCase("status --json")]
    [TestCase("verify")]
    [TestCase("verify /files/a --json")]
    public async Task Without_a_gateway_asking_is_one_line_and_exit_code_one(string line)
    {
        var port = FreePort.Find();
        await ExpectAsync([.. line.Split(' '), "--http-port", $"{port}", "--secret-file", MakeSecret()], 1, $"no gateway answers on port {port}");
    }

    [TestCase("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nhi!\n")]
    [TestCase("SSH-2.0-x\r\n")]
    [TestCase("")]
    public async Task Another_server_on_the_port_is_not_trusted(string answer)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var answering = AnswerAsync(listener, answer);
        await ExpectAsync(["status", "--http-port", $"{port}", "--secret-file", MakeSecret()], 1, "specify --data or --http-port");
        listener.Stop();
        await answering.ContinueWith(_ => { }, TaskScheduler.Default);
    }

    private static async Task AnswerAsync(TcpListener listener, string answer)
    {
        // Answers repeatedly, because the client asks again when the connection ends without an answer.
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync();
            await client.GetStream().ReadAtLeastAsync(new byte[16], 16);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer));
        }
    }

    // Adds what the command needs besides the wrong setting. The command must fail before it starts anything.
    private string[] Complete(string command, string name) => command switch
    {
        "serve" when name != "nodes" => ["serve", "--data", _directory, "--nodes", "a=127.0.0.1:7001"],
        "node" when name == "id" => ["node", "--data", _directory, "--listen", "127.0.0.1:7001"],
        "node" when name == "listen" => ["node", "--data", _directory, "--id", "a"],
        "node" => ["node", "--data", _directory, "--id", "a", "--listen", "127.0.0.1:7001"],
        "status" or "verify" or "heal" or "history" or "deleted" => [command],
        "restore" => [command, "/", "--at", "2h"],
        _ => [command, "--data", _directory],
    };

    private static string Camel(string name) =>
        string.Concat(name.Split('-').Select((part, at) => at == 0 ? part : char.ToUpperInvariant(part[0]) + part[1..]));

    private string MakeSecret()
    {
        var path = Path.Combine(_directory, "secret");
        SharedSecret.LoadOrCreate(path);
        return path;
    }

    private string Write(string json)
    {
        var path = Path.Combine(_directory, "config.json");
        File.WriteAllText(path, json);
        return path;
    }

    private async Task ExpectUsageAsync(IReadOnlyList<string> arguments, string says)
    {
        await ExpectAsync(arguments, ExitCode.Usage, says);
        var made = Directory.EnumerateFileSystemEntries(_directory).Select(Path.GetFileName);
        Assert.That(made, Is.SubsetOf(new[] { "config.json" }), "nothing was started");
    }

    private async Task ExpectAsync(IReadOnlyList<string> arguments, int code, string says)
    {
        _errors.GetStringBuilder().Clear();
        var exit = await TestConsole.RunAsync(() => CommandLine.RunAsync([.. arguments], name => _environment.GetValueOrDefault(name)), TextWriter.Null, _errors);
        var lines = _errors.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(exit, Is.EqualTo(code), _errors.ToString());
        Assert.That(lines, Has.Length.EqualTo(arguments.Any(word => word.StartsWith("--json", StringComparison.Ordinal)) ? 2 : 1), _errors.ToString());
        Assert.That(lines[0], Does.StartWith("nasgate: ").And.Contain(says));
    }
}
