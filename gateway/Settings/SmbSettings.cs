using System.CommandLine;
using Gateway.Smb;

namespace Gateway.Settings;

/// <summary>The settings of SMB.</summary>
internal sealed class SmbSettings
{
    private readonly Setting<int?> _port = new(
        "smb-port PORT",
        "TCP port of SMB; none disables SMB",
        "a port from 1 to 65535, or none",
        null,
        SettingParsers.PortOrNone,
        $"{SmbOptions.StandardPort}, or {SmbOptions.SparePort} if that is not available");

    private readonly Setting<IReadOnlyList<ShareOptions>> _shares = new(
        "shares NAME[=DIRECTORY[:OPTION…]],…",
        $"the SMB shares. Options: {ShareSettings.Options}",
        ShareSettings.Form,
        ShareSettings.Default,
        ShareSettings.TryParse,
        GatewayOptions.FirstVolume);

    private readonly Setting<EncryptionPolicy> _encryption = new(
        "smb-encrypt MODE",
        "SMB encryption: off (the client or the share decides), desired (with every client that supports it) or required",
        "off, desired or required",
        EncryptionPolicy.Off,
        TryParseEncryption);

    private readonly Setting<bool> _signingRequired = new(
        "smb-signing MODE", "SMB signing: required, or enabled (the client decides)", "required or enabled", true, TryParseSigning,
        "required");

    private readonly Setting<bool> _offersChannels = new(
        "smb-multichannel", "SMB clients may use several connections; set it to false behind address translation", "true or false", true,
        SettingParsers.Flag, "on");

    private readonly Setting<bool> _allowsAnonymousList = new(
        "allow-anonymous-list", "anonymous clients may list the SMB shares", "true or false", false, SettingParsers.Flag);

    private readonly Setting<bool> _offersTestControls = new(
        "smb-test-fsctl", "answer FSCTL_SMBTORTURE; for test suites only", "true or false", false, SettingParsers.Flag);

    public IEnumerable<Option> Options =>
    [
        _port.Option, _shares.Option, _encryption.Option, _signingRequired.Option, _allowsAnonymousList.Option,
        _offersChannels.Option, _offersTestControls.Option,
    ];

    public SmbOptions Read(ParseResult parse, SettingSources sources) => new()
    {
        Port = _port.Read(parse, sources),
        Shares = ShareSettings.Read(_shares, parse, sources),
        Encryption = _encryption.Read(parse, sources),
        SigningRequired = _signingRequired.Read(parse, sources),
        OffersChannels = _offersChannels.Read(parse, sources),
        AllowsAnonymousList = _allowsAnonymousList.Read(parse, sources),
        OffersTestControls = _offersTestControls.Read(parse, sources),
    };

    private static bool TryParseEncryption(string text, out EncryptionPolicy policy)
    {
        (var valid, policy) = text.ToLowerInvariant() switch
        {
            "off" => (true, EncryptionPolicy.Off),
            "desired" => (true, EncryptionPolicy.Desired),
            "required" => (true, EncryptionPolicy.Required),
            _ => (false, default),
        };
        return valid;
    }

    private static bool TryParseSigning(string text, out bool isRequired)
    {
        isRequired = text.Equals("required", StringComparison.OrdinalIgnoreCase);
        return isRequired || text.Equals("enabled", StringComparison.OrdinalIgnoreCase);
    }
}
