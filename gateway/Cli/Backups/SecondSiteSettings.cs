using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli.Backups;

/// <summary>The settings of <c>backup serve</c>: those of <c>up</c> that say how to listen. Exports and shares are in the backup.</summary>
internal sealed class SecondSiteSettings(CommonSettings common, Func<string, string?> environment)
{
    private static readonly string[] Shared =
    [
        "--listen", "--nfs-port", "--portmap", "--nfs-cert", "--nfs-key", "--nfs-client-ca", "--nfs-names", "--smb-port", "--smb-encrypt",
        "--smb-signing", "--allow-anonymous-list", "--smb-multichannel", "--memory", "--log-level", "--log-output", "--config",
    ];

    private readonly GatewaySettings _gateway = new(common, environment);

    // Not the data directory of a gateway, which must stay empty for a restore.
    private readonly Option<string?> _data = Verbs.Option<string?>("--data", "a directory for the caches and the log; required", "DIR");

    private readonly Option<string?> _mirror =
        Verbs.Option<string?>("--mirror", "keep a copy of the backup in this directory, and serve that", "DIR");

    public Option[] Options => [_data, _mirror, .. _gateway.Options.Where(option => Shared.Contains(option.Name))];

    /// <exception cref="SettingException">A value is invalid.</exception>
    public GatewayOptions Read(ParseResult parse)
    {
        if (parse.GetValue(_data) is not [_, ..] data) throw new SettingException("--data is required: a directory for the caches");
        var options = _gateway.Read(parse, SettingSources.Open(parse.GetValue(common.Config), environment), []);
        return options with { Process = options.Process with { DataDirectory = Path.GetFullPath(data) } };
    }

    /// <summary>Absolute; null for none.</summary>
    public string? ReadMirror(ParseResult parse) => parse.GetValue(_mirror) switch
    {
        null => null,
        var path when path.Length == 0 || path.Contains("://", StringComparison.Ordinal) =>
            throw new SettingException("--mirror must be a directory"),
        var path => Path.GetFullPath(path),
    };
}
