using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using Gateway.FileSystem;
using Gateway.Identity.Users;
using Microsoft.Extensions.Logging;

namespace Gateway.Settings;

/// <summary>The settings that several commands share, defined once.</summary>
internal sealed class CommonSettings
{
    private const string SystemData = "/var/lib/nasgate";

    public const int DefaultHttpPort = 8080;

    public Option<string?> Config { get; } = new("--config") { Description = "JSON configuration file", HelpName = "FILE" };

    public Option<bool> Json { get; } = new("--json") { Description = "print the result, and any failure, as JSON" };

    /// <summary>For commands that start a server, and so have no result.</summary>
    public Option<bool> StartJson { get; } = new("--json") { Description = "report a failure to start as JSON too" };

    /// <summary>Lets a script pass <c>--data</c> to every command, even to those that need no data directory.</summary>
    public Option<string> UnusedData { get; } = new("--data") { Description = "ignored by this command", HelpName = "DIR" };

    public Setting<string> Data { get; } = new(
        "data DIR", "data directory", "a directory", DefaultDataDirectory(), SettingParsers.Text,
        "/var/lib/nasgate for root, otherwise ~/.local/share/nasgate");

    public Setting<IPAddress> Listen { get; } = new(
        "listen ADDRESS", "IP address for clients; 0.0.0.0 serves the network over IPv4, :: over IPv4 and IPv6", "an IP address",
        IPAddress.Loopback, SettingParsers.Address);

    public Setting<int> NfsPort { get; } = new(
        "nfs-port PORT", "TCP port of NFS, MOUNT, NLM and NSM", "a port from 1 to 65535", 2049, SettingParsers.Port);

    public Setting<int> HttpPort { get; } = new(
        "http-port PORT", "port of the console, the API and commands, on loopback only", "a port from 1 to 65535", DefaultHttpPort,
        SettingParsers.Port);

    public Setting<string> SecretFile { get; } = new(
        "secret-file FILE", "secret with which gateways and nodes authenticate each other; created at the first start", "a file",
        DefaultSecretFile(), SettingParsers.Text,
        "DIR/secret for up; otherwise /etc/nasgate/secret for root and ~/.config/nasgate/secret for other users");

    public Setting<LogLevel> LogLevel { get; } = new(
        "log-level LEVEL", "trace, debug, information, warning or error; the log files are in DIR/logs",
        "trace, debug, information, warning or error",
        Microsoft.Extensions.Logging.LogLevel.Information, TryParseLevel);

    public Setting<LogOutput> LogOutput { get; } = new(
        "log-output OUTPUT",
        "where the log goes besides its files: stderr, stdout, or file, which sends only warnings to standard error. "
        + "auto is stderr under systemd, with the journal's priorities, and otherwise file",
        "auto, file, stderr or stdout", Settings.LogOutput.Auto, TryParseOutput);

    public Setting<int?> MetricsPort { get; } = new(
        "metrics-port PORT", "port of /metrics for Prometheus, on the address of --listen", "a port from 1 to 65535", null,
        SettingParsers.OptionalPort);

    public Setting<uint?> Owner { get; } = new(
        "owner UID", "owner of the root directory of a new volume; existing volumes keep theirs", "a valid uid", null, TryParseUser,
        "the calling user, also through sudo; 1000 for root or a service");

    public Setting<bool> Portmap { get; } = new(
        "portmap", "answer on port 111 instead of registering with rpcbind", "true or false", false, SettingParsers.Flag,
        "if the port is free");

    /// <summary>The options at the end of the list of every command that starts a server.</summary>
    public IEnumerable<Option> ProcessOptions => [MetricsPort.Option, LogLevel.Option, LogOutput.Option, Config];

    /// <summary>The settings of the service that commands mean unless they name another gateway; null if there is none.</summary>
    public string? ServiceFile { get; init; } = DebianPackage.IsAdministered ? DebianPackage.ConfigurationFile : null;

    /// <summary>The sources of a command. If they select no gateway, those of <see cref="ServiceFile"/> that do are added.</summary>
    /// <inheritdoc cref="SettingSources.Open" path="/exception"/>
    public SettingSources OpenSources(ParseResult parse, Func<string, string?> environment)
    {
        var sources = SettingSources.Open(parse.GetValue(Config), environment);
        return MeansService(parse, sources) ? sources.WithPlaceOf(ServiceFile) : sources;
    }

    /// <summary>The sources of <c>up</c>. It reads all of <see cref="ServiceFile"/>, so the access rules there apply.</summary>
    /// <inheritdoc cref="SettingSources.Open" path="/exception"/>
    public SettingSources OpenServerSources(ParseResult parse, Func<string, string?> environment)
    {
        var sources = SettingSources.Open(parse.GetValue(Config), environment);
        return MeansService(parse, sources) ? SettingSources.Open(ServiceFile, environment) : sources;
    }

    public ProcessOptions ReadProcess(ParseResult parse, SettingSources sources) => new()
    {
        DataDirectory = Path.GetFullPath(Data.Read(parse, sources)),
        SecretFile = Path.GetFullPath(SecretFile.Read(parse, sources)),
        LogLevel = LogLevel.Read(parse, sources),
        LogOutput = LogOutput.Read(parse, sources),
        MetricsPort = MetricsPort.Read(parse, sources),
    };

    /// <summary>The owner of a new volume's root directory. By default it is the caller, who can then work there at once.</summary>
    public uint ReadOwner(ParseResult parse, SettingSources sources, Func<string, string?> environment) =>
        Owner.Read(parse, sources) ?? CallingPerson.Find(environment) ?? UserDirectory.FirstUid;

    /// <summary>The options that select the gateway a command talks to.</summary>
    public IEnumerable<Option> PlaceOptions => [Data.Option, SecretFile.Option, HttpPort.Option, Config];

    /// <summary>The secret file of <c>up</c>, which stores everything in one directory.</summary>
    public static string OwnSecretFile(string data) => Path.Combine(data, "secret");

    public static string DefaultDataDirectory() =>
        Environment.IsPrivilegedProcess ? SystemData : FindUserData(DebianPackage.IsAdministered);

    /// <param name="isService">The user is that of the units. Earlier versions put its data into its home, where they stay.</param>
    internal static string FindUserData(bool isService)
    {
        var own = FindInHome(Environment.SpecialFolder.LocalApplicationData, "nasgate", "gateway/control", "volumes");
        return isService && !Path.Exists(own) ? SystemData : own;
    }

    public static string DefaultSecretFile() => Environment.IsPrivilegedProcess
        ? "/etc/nasgate/secret"
        : FindInHome(Environment.SpecialFolder.ApplicationData, "nasgate/secret", "");

    /// <summary>A path in a folder of the user. The folder need not exist yet.</summary>
    /// <param name="folder">A folder of the user.</param>
    /// <param name="path">The path within that folder.</param>
    /// <param name="traces">
    /// Files that indicate data of the first release. If the folder did not exist, that release took the path relative to
    /// the directory it was started in.
    /// </param>
    internal static string FindInHome(Environment.SpecialFolder folder, string path, params ReadOnlySpan<string> traces)
    {
        var usual = Path.Combine(Environment.GetFolderPath(folder, Environment.SpecialFolderOption.DoNotVerify), path);
        if (Path.Exists(usual)) return usual;

        foreach (var trace in traces)
        {
            if (Path.Exists(Path.Combine(path, trace))) return path;
        }

        return usual;
    }

    [MemberNotNullWhen(true, nameof(ServiceFile))]
    private bool MeansService(ParseResult parse, SettingSources sources) =>
        sources.File is null && !Data.IsSet(parse, sources) && !SecretFile.IsSet(parse, sources) && File.Exists(ServiceFile);

    private static bool TryParseUser(string text, out uint? uid)
    {
        var valid = uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number is < UserDirectory.IdsEnd and not Caller.Nobody;
        uid = number;
        return valid;
    }

    private static bool TryParseOutput(string text, out LogOutput output) =>
        Enum.TryParse(text, ignoreCase: true, out output) && text.All(char.IsAsciiLetter);

    private static bool TryParseLevel(string text, out LogLevel level) =>
        Enum.TryParse(text, ignoreCase: true, out level)
        && level is >= Microsoft.Extensions.Logging.LogLevel.Trace and <= Microsoft.Extensions.Logging.LogLevel.Error
        && !char.IsAsciiDigit(text[0]);
}
