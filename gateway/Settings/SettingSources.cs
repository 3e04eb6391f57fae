using System.Text;
using Microsoft.Extensions.Configuration;

namespace Gateway.Settings;

/// <summary>The environment and the configuration file. They supply the settings that the command line does not give.</summary>
internal sealed class SettingSources
{
    private const string Prefix = "NASGATE_";

    /// <summary>The command-line names of all settings that a configuration file can contain.</summary>
    private static readonly string[] Names =
    [
        "data", "listen", "nfs-port", "http-port", "nodes", "id", "secret-file", "log-level", "portmap", "exports",
        "smb-port", "shares", "smb-encrypt", "smb-signing", "allow-anonymous-list", "smb-multichannel", "smb-test-fsctl",
        "control", "control-ca", "control-cert", "control-key", "control-credentials", "advertise", "replicas", "witness",
        "location", "weight",
        "tls-ca", "tls-cert", "tls-key", "address", "on-acquire", "on-release", "ready-port", "metrics-port", "majority-reads",
        "owner", "memory", "https-port", "https-cert", "https-key", "nfs-cert", "nfs-key", "nfs-client-ca", "nfs-names", "log-output",
        "kubernetes-services", "hosts-by-name", "lock-relay-port",
    ];

    /// <summary>The settings by which a command finds a gateway.</summary>
    private static readonly string[] PlaceNames = ["data", "secret-file", "http-port"];

    private readonly Func<string, string?> _environment;

    private IReadOnlyDictionary<string, string>? _defaults;

    private SettingSources(Func<string, string?> environment, IConfiguration? file)
    {
        _environment = environment;
        File = file;
    }

    /// <summary>The configuration file, for its structured sections such as <c>exports</c>.</summary>
    public IConfiguration? File { get; }

    /// <param name="path">The file named by <c>--config</c> or <c>NASGATE_CONFIG</c>, if any.</param>
    /// <exception cref="SettingException">The file is missing, is not JSON, or contains an unknown setting.</exception>
    public static SettingSources Open(string? path, Func<string, string?> environment)
    {
        path ??= environment(Prefix + "CONFIG");
        if (path is null) return new SettingSources(environment, null);

        var file = ConfigurationFile.Read(path);
        RefuseUnknown(file, path);
        return new SettingSources(environment, file);
    }

    /// <summary>The same environment, and the part of a service's configuration file that says where that service is.</summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public SettingSources WithPlaceOf(string path)
    {
        var file = ConfigurationFile.Read(path);
        var place = PlaceNames.Select(CamelCase).Select(key => KeyValuePair.Create(key, file[key]));
        return new SettingSources(_environment, new ConfigurationBuilder().AddInMemoryCollection(place).Build());
    }

    /// <summary>The same sources, followed by the values that a machine has from its cluster.</summary>
    /// <param name="defaults">By their command-line names.</param>
    public SettingSources WithDefaults(IReadOnlyDictionary<string, string> defaults) => new(_environment, File) { _defaults = defaults };

    /// <summary>Finds a setting by its command-line name. The text is null when it is not set.</summary>
    public (string? Text, string Source) Find(string name)
    {
        var found = FindInEnvironment(name);
        if (found.Text is not null) return found;

        var key = CamelCase(name);
        var source = $"\"{key}\" in the configuration file";
        if (File?.GetSection(key).GetChildren().Any() == true)
            throw new SettingException($"{source}: not a single value");

        return File?[key] is { } configured ? (configured, source) : (_defaults?.GetValueOrDefault(name), $"the cluster's {name}");
    }

    /// <summary>Like <see cref="Find"/>, but without the configuration file.</summary>
    public (string? Text, string Source) FindInEnvironment(string name)
    {
        var variable = Prefix + name.Replace('-', '_').ToUpperInvariant();
        return _environment(variable) is { Length: > 0 } set ? (set, variable) : (null, name);
    }

    /// <summary>The keys of the configuration file that belong to other commands than the one with these options.</summary>
    /// <param name="names">The command-line names of its settings.</param>
    public IEnumerable<string> FindUnused(IEnumerable<string> names) =>
        File?.GetChildren().Select(section => section.Key).Except(names.Select(CamelCase), StringComparer.OrdinalIgnoreCase) ?? [];

    // Otherwise a mistyped name would silently leave the default in place.
    private static void RefuseUnknown(IConfiguration file, string path)
    {
        foreach (var section in file.GetChildren())
        {
            if (Names.Any(name => CamelCase(name).Equals(section.Key, StringComparison.OrdinalIgnoreCase))) continue;

            var advice = Misspelling.Nearest(section.Key, Names) is { } near ? $"; did you mean \"{CamelCase(near)}\"?" : "";
            throw new SettingException($"the configuration file '{path}' has an unknown setting \"{section.Key}\"{advice}");
        }
    }

    private static string CamelCase(string name)
    {
        var key = new StringBuilder(name.Length);
        var upper = false;
        foreach (var letter in name)
        {
            if (letter != '-') key.Append(upper ? char.ToUpperInvariant(letter) : letter);
            upper = letter == '-';
        }

        return key.ToString();
    }
}
