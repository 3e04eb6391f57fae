using System.Globalization;

namespace Gateway.Lab.Guides;

/// <summary>A root shell on a server or client of the guides (<c>guest/guide.sh</c>).</summary>
/// <param name="work">The directory through which scripts and their results pass.</param>
internal sealed class GuideComputer(string work)
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromMinutes(2);

    private int _scripts;

    /// <summary>Where the host sees a server's <c>/var/lib/nasgate</c>.</summary>
    public string DataDirectory => Path.Combine(work, "disk/nasgate");

    /// <summary>Runs a script that must succeed in every line, and returns its output.</summary>
    public async Task<string> RunAsync(string script)
    {
        var (code, output) = await TryAsync(script);
        Assert.That(code, Is.Zero, () => $"{script}\n{output}\n{Logs()}");
        return output;
    }

    /// <summary>Runs a script that must fail, and returns its output.</summary>
    public async Task<string> FailAsync(string script)
    {
        var (code, output) = await TryAsync(script);
        Assert.That(code, Is.Not.Zero, $"{script}\n{output}");
        return output;
    }

    /// <summary>Repeats a script until it succeeds, as a reader does who waits for a service.</summary>
    public async Task RepeatAsync(string script) => await RunAsync(
        $"until bash -e -o pipefail {await SaveAsync(script)} > /run/attempt 2>&1; do [ $SECONDS -lt 60 ] || {{ cat /run/attempt; exit 1; }}; sleep 0.2; done");

    /// <summary>Leaves a script running, and waits for the beginning of a line in its output.</summary>
    public async Task StartAsync(string script, string line)
    {
        await RunAsync($"bash {await SaveAsync(script)} > {work}/started.log 2>&1 &");
        await AwaitLineAsync("started", line);
    }

    /// <summary>Waits for the beginning of a line in the output of a service.</summary>
    public Task AwaitLineAsync(string unit, string line) => RepeatAsync($"grep '^{line}' {work}/{unit}.log");

    public async Task WriteAsync(string path, string content) => await RunAsync($"cat {await SaveAsync(content)} > {path}");

    /// <summary>Whether this server lists the lock that a client takes on the file <c>shared</c> of a mount.</summary>
    public async Task<bool> SeesLockAsync(GuideComputer client, string mount)
    {
        await client.RunAsync(
            $"mkfifo /run/held /run/release; (flock {mount}/shared sh -c 'echo > /run/held; cat /run/release'; echo > /run/held) > /dev/null 2>&1 & cat /run/held");
        var locks = await RunAsync("nasgate locks --json");
        await client.RunAsync("echo > /run/release; cat /run/held; rm /run/held /run/release");
        return locks.Contains("/shared", StringComparison.Ordinal);
    }

    private async Task<string> SaveAsync(string content)
    {
        var path = Path.Combine(work, "text." + Path.GetRandomFileName());
        await File.WriteAllTextAsync(path, content);
        return path;
    }

    private async Task<(int Code, string Output)> TryAsync(string script)
    {
        var number = (++_scripts).ToString(CultureInfo.InvariantCulture);
        var (mark, output) = (Path.Combine(work, "mark." + number), Path.Combine(work, "out." + number));
        File.Move(await SaveAsync(script), Path.Combine(work, "go." + number));
        if (!await Poll.UntilAsync(() => File.Exists(mark), CommandMax))
            Assert.Fail($"Timed out: {script}\n{(File.Exists(output) ? await File.ReadAllTextAsync(output) : "")}\n{Logs()}");

        return (int.Parse(await File.ReadAllTextAsync(mark), CultureInfo.InvariantCulture), await File.ReadAllTextAsync(output));
    }

    /// <summary>The last lines of the services of all computers: the cause of a client's failure is usually on a server.</summary>
    private string Logs() => string.Join('\n', Directory.EnumerateDirectories(Path.GetDirectoryName(work)!)
        .SelectMany(computer => Directory.EnumerateFiles(computer, "*.log")).Order(StringComparer.Ordinal)
        .SelectMany(log => File.ReadLines(log).TakeLast(25).Prepend($"--- {log}")));
}
