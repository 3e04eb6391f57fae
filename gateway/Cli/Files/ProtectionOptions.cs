using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Administration.Api;
using Gateway.Cli.Calls;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The options of an export for Kerberos and TLS.</summary>
internal sealed class ProtectionOptions
{
    public Option<string> Security { get; } = Verbs.Option<string>(
        "--security", $"all flavors that clients may use: {ExportProtection.FlavorNames}; when adding, the default is sys", "FLAVOR,…");

    public Option<string> Tls { get; } =
        Verbs.Option<string>("--tls", $"one of {ExportProtection.TlsNames}; when adding, the default is offered", "MODE");

    public void AddFields(Invocation run, JsonObject fields)
    {
        Add(Security, ExportProtection.ParseFlavors);
        Add(Tls, ExportProtection.ParseTls);

        void Add<T>(Option<string> option, Func<string, T> parse)
        {
            try
            {
                if (run.Get(option) is { } text) fields[option.Name[2..]] = JsonSerializer.SerializeToNode(parse(text), ApiJson.Options);
            }
            catch (ExportException error)
            {
                throw new SettingException($"{option.Name}: {error.Message}");
            }
        }
    }
}
