using System.Text.Json;

namespace Gateway.Lab;

/// <summary>The product, by its command line and nothing else, in the network of a lab.</summary>
internal sealed class Nasgate(LabNetwork network, LabDirectory directory)
{
    public const int NfsPort = 2049;

    /// <summary>Time to a ready line, generous: the first start builds.</summary>
    public static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60);

    public static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(120);

    private readonly Dictionary<string, string> _environment =
        new() { ["NASGATE_SECRET_FILE"] = directory["secret"], ["NASGATE_LOGIN"] = directory["login.json"] };

    private string Program { get; init; } = LabRun.Program;

    /// <summary>Starts and runs another version in the same lab.</summary>
    public Nasgate Of(string program) => new(network, directory) { Program = program };

    public HostProcess Start(params ReadOnlySpan<string> arguments) =>
        new([.. network.Prefix, Program, .. arguments], _environment);

    /// <summary>As a person starts it. The process is that of the terminal, with which the program ends.</summary>
    public HostProcess StartOnTerminal(params string[] arguments) => new(
        [.. network.Prefix, "script", "-qefc", $"exec setpriv --pdeathsig KILL '{Program}' '{string.Join("' '", arguments)}'", "/dev/null"], _environment);

    public async Task<HostProcess> UpAsync(string data, params string[] more)
    {
        var process = Start(["up", "--data", data, "--listen", LabNetwork.HostAddress, .. more]);
        await process.LineAsync("nasgate: ready", StartMax);
        await AdmitGuestsAsync();
        return process;
    }

    /// <summary>Switches on the version of NFS with which the guests of this run mount.</summary>
    public Task AdmitGuestsAsync() => LabRun.UsesNfs4 ? RequireAsync("setting", "set", "nfs4", "on") : Task.CompletedTask;

    public Task<HostProcess> NodeAsync(string id, string data, int port, params string[] more) =>
        NodeAtAsync(id, data, $"127.0.0.1:{port}", more);

    public async Task<HostProcess> NodeAtAsync(string id, string data, string listen, params string[] more)
    {
        var process = Start(["node", "--id", id, "--data", data, "--listen", listen, .. more]);
        await process.LineAsync("nasgate: ready", StartMax);
        return process;
    }

    public async Task<HostProcess> ServeAsync(string data, string nodes, params string[] more)
    {
        var process = Start(["serve", "--data", data, "--nodes", nodes, "--listen", LabNetwork.HostAddress, .. more]);
        await process.LineAsync("nasgate: ready", StartMax);
        return process;
    }

    /// <summary>A new user of the shares, by the command line; the gateway runs.</summary>
    public Task<SmbUser> AddUserAsync(string name, params string[] more) => GivePasswordAsync("add", name, more);

    /// <summary>The user with another password.</summary>
    public Task<SmbUser> ChangePasswordAsync(string name) => GivePasswordAsync("passwd", name);

    public async Task<(int Code, string Output)> RunAsync(params string[] arguments)
    {
        using var process = Start(arguments);
        return (await process.EndAsync(CommandMax) ?? -1, process.Output);
    }

    /// <summary>Runs a command with <c>--json</c>, which must succeed.</summary>
    public async Task<JsonElement> AskAsync(params string[] arguments)
    {
        using var process = Start([.. arguments, "--json"]);
        Assert.That(await process.EndAsync(CommandMax), Is.Zero, () => process.Tail);
        return process.ReadJson();
    }

    /// <summary>Runs a command with <c>--json</c>. The answer is null if it fails or does not end.</summary>
    public async Task<JsonElement?> TryAskAsync(params string[] arguments)
    {
        using var process = Start([.. arguments, "--json"]);
        return await process.EndAsync(CommandMax) == 0 ? process.ReadJson() : null;
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> RequireAsync(params string[] arguments)
    {
        var (code, output) = await RunAsync(arguments);
        Assert.That(code, Is.Zero, output);
        return output;
    }

    /// <summary>The status of the first volume.</summary>
    public async Task<JsonElement> VolumeAsync() => (await StatusAsync()).GetProperty("volumes")[0];

    /// <summary>Waits until the layout of the first volume is as wanted.</summary>
    public async Task AwaitLayoutAsync(Func<JsonElement, bool> holds, TimeSpan within)
    {
        var last = default(JsonElement);
        Assert.That(await Poll.UntilAsync(async () => holds(last = (await VolumeAsync()).GetProperty("layout")), within), () => last.ToString());
    }

    /// <summary>Runs lines of bash in which <c>nasgate</c> is the product, and returns their output. All must succeed.</summary>
    public async Task<string> ShellAsync(string script)
    {
        using var shell = new HostProcess(
            [.. network.Prefix, "env", "LC_ALL=C.UTF-8", "bash", "-ec", $"nasgate() {{ \"$0\" \"$@\"; }}\n{script}", LabRun.Program], _environment, directory.Root);
        Assert.That(await shell.EndAsync(TimeSpan.FromMinutes(4)), Is.Zero, $"{script}\n{shell.Tail}");
        return shell.Output;
    }

    public Task<JsonElement> StatusAsync() => AskAsync("status");

    /// <summary>Compares every replica of everything. If the command is refused, the report is a string that says why.</summary>
    public async Task<(bool Clean, JsonElement Report)> VerifyAsync(params string[] more)
    {
        using var process = Start(["verify", "--json", .. more]);
        var code = await process.EndAsync(CommandMax);
        Assert.That(code, Is.AnyOf(0, 1), () => process.Tail);
        return (code == 0, process.StandardOutput.Length > 0 ? process.ReadJson() : JsonSerializer.SerializeToElement(process.Tail));
    }

    private async Task<SmbUser> GivePasswordAsync(string action, string name, params string[] more)
    {
        var user = SmbUser.New(directory, name);
        using var process = new HostProcess(
            [
                .. network.Prefix, "sh", "-c", "printf '%s\\n' \"$0\" | \"$@\"", user.Password,
                LabRun.Program, "user", action, name, "--password-stdin", .. more,
            ],
            _environment);
        var code = await process.EndAsync(StartMax);
        Assert.That(code, Is.Zero, process.Tail);
        return user;
    }
}
