using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Gateway.Replication.Disks;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The executable of etcd, and the two programs of util-linux through which it is started.</summary>
internal sealed record EtcdProgram(string File, Version Version, string SetPriv, string SetSid)
{
    public const string Variable = "NASGATE_ETCD";

    private const string VersionPrefix = "etcd Version: ";

    /// <summary>The first with learners.</summary>
    private static readonly Version Oldest = new(3, 4);

    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Looks at <see cref="Variable"/>, then beside this program, then on PATH.</summary>
    /// <exception cref="StartException">It is missing, does not run, or is too old. The message says what to install.</exception>
    public static EtcdProgram Find() => Find(Environment.GetEnvironmentVariable);

    /// <inheritdoc cref="Find()"/>
    public static EtcdProgram Find(Func<string, string?> environment)
    {
        var path = (environment("PATH") ?? "").Split(':').Where(Path.IsPathRooted).ToArray();
        var file = environment(Variable) is { Length: > 0 } named
            ? Path.GetFullPath(named)
            : Search("etcd", [AppContext.BaseDirectory, .. path]) ?? throw new StartException(
                $"etcd is not installed: install version {Oldest} or later (Debian: etcd-server), or set {Variable} to its path");
        return new EtcdProgram(file, VersionOf(file), Tool("setpriv"), Tool("setsid"));

        string Tool(string name) => Search(name, ["/usr/bin", "/bin", .. path])
            ?? throw new StartException($"{name} is not installed, and etcd is started through it: install util-linux");
    }

    /// <summary>Nothing is inherited: etcd takes settings from ETCD_*, and would report to systemd through NOTIFY_SOCKET.</summary>
    public static ProcessStartInfo Isolated(string file, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(file, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        start.Environment.Clear();

        // etcd 3.4 does not start on this architecture without it.
        if (RuntimeInformation.ProcessArchitecture == Architecture.Arm64)
            start.Environment["ETCD_UNSUPPORTED_ARCH"] = "arm64";
        return start;
    }

    private static string? Search(string name, string[] directories) =>
        directories.Select(directory => Path.Combine(directory, name)).FirstOrDefault(System.IO.File.Exists);

    private static Version VersionOf(string file)
    {
        using var process = new Process { StartInfo = Isolated(file, ["--version"]) };
        try
        {
            ChildProcesses.Start(process);
        }
        catch (Win32Exception error)
        {
            throw new StartException($"cannot run {file}: {new Win32Exception(error.NativeErrorCode).Message}", error);
        }

        if (!process.WaitForExit(VersionTimeout))
        {
            process.Kill(entireProcessTree: true);
            throw new StartException($"{file} --version does not end");
        }

        var line = process.StandardOutput.ReadToEnd().Split('\n')
            .FirstOrDefault(line => line.StartsWith(VersionPrefix, StringComparison.Ordinal));
        if (!Version.TryParse(line?[VersionPrefix.Length..].Split('-')[0], out var version))
            throw new StartException($"{file} is not etcd: it does not report a version");
        return version >= Oldest ? version : throw new StartException($"{file} is etcd {version}: install version {Oldest} or later");
    }
}
