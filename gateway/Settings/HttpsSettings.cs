using System.CommandLine;

namespace Gateway.Settings;

/// <param name="Port">Null for the usual port, or any free one if that is in use. 0 for no HTTPS.</param>
/// <param name="CertificateFile">PEM, with the chain. Null for the certificate that the gateway makes itself.</param>
/// <param name="KeyFile">Null if the key is in the file of the certificate.</param>
internal sealed record HttpsOptions(int? Port = null, string? CertificateFile = null, string? KeyFile = null)
{
    public const int UsualPort = 8443;
}

/// <summary>How the console and the API are reached from the network.</summary>
internal sealed class HttpsSettings
{
    private readonly Setting<int?> _port = new(
        "https-port", "TCP port of the console and the API when --listen is not loopback: 8443", "a port from 1 to 65535, or none", null,
        SettingParsers.PortOrNone);

    private readonly Setting<string> _certificate = new(
        "https-cert", "certificate of the console, with its chain, instead of a self-made one", "a PEM file", "", SettingParsers.Text);

    private readonly Setting<string> _key = new("https-key", "key of that certificate", "a PEM file", "", SettingParsers.Text);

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
