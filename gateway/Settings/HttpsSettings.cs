using System.CommandLine;

namespace Gateway.Settings;

/// <param name="Port">Null for the usual port, or any free one if that is in use. 0 for no HTTPS.</param>
/// <param name="CertificateFile">PEM, with the chain. Null for the gateway's self-signed certificate.</param>
/// <param name="KeyFile">Null if the key is in the file of the certificate.</param>
internal sealed record HttpsOptions(int? Port = null, string? CertificateFile = null, string? KeyFile = null)
{
    public const int UsualPort = 8443;
}

/// <summary>How the console and the API are reached from the network.</summary>
internal sealed class HttpsSettings
{
    private readonly Setting<int?> _port = new(
        "https-port PORT", "port of the console and the API on the network, unless --listen is loopback; none disables it",
        "a port from 1 to 65535, or none", null, SettingParsers.PortOrNone, $"{HttpsOptions.UsualPort}");

    private readonly Setting<string> _certificate = new(
        "https-cert FILE", "PEM certificate of the console, with its chain", "a PEM file", "", SettingParsers.Text, "self-signed");

    private readonly Setting<string> _key = new("https-key FILE", "PEM private key of --https-cert", "a PEM file", "", SettingParsers.Text);

    public IEnumerable<Option> Options => [_port.Option, _certificate.Option, _key.Option];

    public HttpsOptions Read(ParseResult parse, SettingSources sources)
    {
        var options = new HttpsOptions(_port.Read(parse, sources), FileOf(_certificate), FileOf(_key));
        return options is { CertificateFile: null, KeyFile: not null }
            ? throw new SettingException("--https-key needs --https-cert")
            : options;

        string? FileOf(Setting<string> setting) => setting.IsSet(parse, sources) ? Path.GetFullPath(setting.Read(parse, sources)) : null;
    }
}
