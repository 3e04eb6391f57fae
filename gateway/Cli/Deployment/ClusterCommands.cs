using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Files;
using Gateway.Cli.Printing;
using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>cluster</c>: they export, import and change the values of the control plane.</summary>
internal sealed class ClusterCommands(CommonSettings common, Func<string, string?> environment)
{
    private readonly ControlPlace _place = new(common, environment);
    private readonly CertificateCommands _certificates = new(common, environment);
    private readonly Option<bool> _json = common.Json;
    private readonly Option<bool> _overwrite = new("--overwrite") { Description = "replace existing values that differ" };
    private readonly Argument<string> _target = new("FILE") { Description = "a new file, or - for standard output" };
    private readonly Argument<string> _source = new("FILE") { Description = "an exported cluster" };
    private readonly Argument<string> _settings = new("FILE") { Description = "a configuration file with exports or shares" };

    public Command Cluster() => new("cluster", "Manage certificates and the control plane")
    {
        Export(), Import(), Apply(), _certificates.Init(), _certificates.Renew(), _certificates.Authority(),
    };

    private Command Export()
    {
        var command = WithPlaces(new Command("export", "Export the control plane to a file"), _target);
        command.SetAction((parse, stop) => _place.UseAsync(parse, mustExist: true, async (control, cluster) =>
        {
            var (file, document) = (parse.GetRequiredValue(_target), ClusterDocument.Of(cluster, await control.ListAsync("", stop)));
            await ClusterFile.WriteAsync(file, document.Format());

            // On standard output, the document itself is the JSON.
            if (file != ClusterFile.StandardOutput && parse.GetValue(_json))
                Output.WriteJson(new { File = Path.GetFullPath(file), Values = document.Values.Count });
        }));
        return command;
    }

    private Command Import()
    {
        var command = WithPlaces(new Command("import", "Import an exported cluster into the control plane"), _source);
        command.Options.Add(_overwrite);
        command.SetAction((parse, stop) =>
        {
            var document = ClusterDocument.Parse(ClusterFile.Read(parse.GetRequiredValue(_source)));
            return _place.UseAsync(parse, mustExist: false, async (control, cluster) =>
            {
                var written = await ClusterImport.RunAsync(control, cluster, document, parse.GetValue(_overwrite), stop);
                Output.Write(
                    parse.GetValue(_json), new { Written = written, Values = document.Values.Count },
                    $"{written} of {document.Values.Count} values written, the others were already present");
            });
        });
        return command;
    }

    private Command Apply()
    {
        var command = WithPlaces(
            new Command("apply", "Set the exports and shares of all gateways from a file"), _settings);
        command.SetAction((parse, stop) =>
        {
            var sharing = SharingRecords.Read(SettingSources.Open(parse.GetRequiredValue(_settings), _ => null), parse);
            return _place.UseAsync(parse, mustExist: true, async (control, _) =>
            {
                await SharingRecords.RequireFormatsAsync(control, sharing, stop);
                var removed = new List<string>();
                foreach (var (key, json) in sharing)
                {
                    removed.AddRange(SharingDifference.Removed(key, await control.ReadAsync(key, stop), json));
                    await SharingRecords.SetAsync(control, key, json, stop);
                    SharingText.Warn(SharingDifference.Bypasses(key, json));
                    if (!parse.GetValue(_json)) Console.Out.WriteLine($"{key} set");
                }

                Output.Write(parse.GetValue(_json), new { Done = true, Removed = removed }, removed.Select(line => $"removed: {line}"));
            });
        });
        return command;
    }

    private Command WithPlaces(Command command, Argument<string> file)
    {
        command.Arguments.Add(file);
        foreach (var option in _place.Options.Append(_json)) command.Options.Add(option);
        return command;
    }
}
