using System.CommandLine;

namespace Gateway.Settings;

/// <param name="CertificateFile">PEM, with the chain. Null for a certificate of the cluster's own authority.</param>
/// <param name="KeyFile">Null if the key is in the file of the certificate.</param>
/// <param name="ClientAuthorityFile">Null if clients are not asked for certificates.</param>
internal sealed record NfsTlsOptions(string? CertificateFile = null, string? KeyFile = null, string? ClientAuthorityFile = null)
{
    /// <summary>Further names and addresses for the cluster's own certificate.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];
}

/// <summary>The certificates of NFS over TLS.</summary>
internal sealed class NfsTlsSettings
{
    private readonly Setting<string> _certificate = new(
        "nfs-cert FILE", "PEM certificate for NFS over TLS, with its chain", "a PEM file", "", SettingParsers.Text, "the cluster's own");

    private readonly Setting<string> _key = new("nfs-key FILE", "PEM private key of --nfs-cert", "a PEM file", "", SettingParsers.Text);

    private readonly Setting<string> _authority = new(
        "nfs-client-ca FILE", "PEM authorities that sign the certificates of NFS clients", "a PEM file", "", SettingParsers.Text);

    private readonly Setting<string> _names = new(
        "nfs-names NAME,…", "further names in the cluster's own certificate for NFS", "host names or addresses", "", SettingParsers.Text);

    public IEnumerable<Option> Options => [_certificate.Option, _key.Option, _authority.Option, _names.Option];

    public NfsTlsOptions Read(ParseResult parse, SettingSources sources)
    {
        var names = _names.Read(parse, sources).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (names.FirstOrDefault(name => Uri.CheckHostName(name) == UriHostNameType.Unknown) is { } wrong)
            throw new SettingException($"--nfs-names: '{wrong}' is not a host name or an address");

        var options = new NfsTlsOptions(FileOf(_certificate), FileOf(_key), FileOf(_authority)) { Names = names };
        return options is { CertificateFile: null, KeyFile: not null } ? throw new SettingException("--nfs-key needs --nfs-cert") : options;

        string? FileOf(Setting<string> setting) => setting.IsSet(parse, sources) ? Path.GetFullPath(setting.Read(parse, sources)) : null;
    }
}
