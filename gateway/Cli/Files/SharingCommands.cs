using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Administration.Api;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>share</c> and <c>export</c>. A change sends only the values that were given.</summary>
internal sealed class SharingCommands(Verbs verbs)
{
    private readonly Option<string> _volume =
        Verbs.Option<string>("--volume", $"the volume's name; when adding, the default is {GatewayOptions.FirstVolume}", "NAME");

    private readonly Option<string> _directory =
        Verbs.Option<string>("--directory", "directory in the volume; when adding, the default is /", "PATH");

    private readonly Argument<string> _name = Verbs.Argument("NAME", "the share's name");
    private readonly Option<string> _comment = Verbs.Option<string>("--comment", "description shown to clients", "TEXT");

    private readonly Option<string> _options =
        Verbs.Option<string>("--options", $"all its options, such as ro:encrypt, or '' for none: {ShareSettings.Options}", "OPTION:…");

    private readonly SharePeople _people = new();
    private readonly ProtectionOptions _protection = new();
    private readonly Argument<string> _path = Verbs.Argument("PATH", "the path that clients mount, such as /files");
    private readonly Option<bool> _noClients = Verbs.Option<bool>("--no-clients", "remove all clients, so that none can mount it");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask before a restriction is removed");

    private readonly Option<string[]> _clients = Verbs.Option<string[]>(
        "--client", $"allowed clients; repeatable, and replaces the current list. Options: {ExportClientText.Options}", "RANGE,OPTION,…");

    public Command Share()
    {
        Symbol[] symbols = [_name, _volume, _directory, _comment, _options, verbs.Json];
        return new Command("share", "Manage SMB shares")
        {
            verbs.Make(
                "add", "Add a share; with users, also its directory and its permissions", [.. symbols, .. _people.OfAdd],
                run => SetShareAsync(run, mayExist: false)),
            verbs.Make("list", "List the shares", [verbs.Json], run => run.ListAsync<ShareOptions>(
                $"GET shares", "name,volume,directory,options,comment",
                share => [share.Name, share.Volume, "/" + share.Directory, ShareSettings.OptionsOf(share), share.Comment])),
            verbs.Make("show", "Show a share", [_name, verbs.Json], async run =>
            {
                var share = (await run.AskAsync<List<ShareOptions>>($"GET shares")).Find(one => one.IsNamed(run.Get(_name)))
                    ?? throw OperationException.NotFound("share", run.Get(_name));
                run.Report(share, [.. SharingText.Describe(share), .. await SharePeople.DescribeAsync(run, share)]);
            }),
            verbs.Make(
                "set", "Change a share, or add it if it does not exist", [.. symbols, .. _people.OfSet],
                run => SetShareAsync(run, mayExist: true)),
            verbs.Change(
                "remove", "Remove a share; its files are kept", [_name], run => run.SendAsync($"DELETE shares/{run.Get(_name)}"),
                run => $"removed share {run.Get(_name)}"),
            new EnforceCommand(verbs).Enforce(),
        };
    }

    public Command Export()
    {
        Symbol[] symbols = [_path, _volume, _directory, _clients, _noClients, _protection.Security, _protection.Tls, verbs.Json];
        return new Command("export", "Manage NFS exports")
        {
            verbs.Make("add", "Add an export", symbols, run => SetExportAsync(run, mayExist: false)),
            verbs.Make("list", "List the exports", [verbs.Json], run => run.ListAsync<ExportOptions>(
                $"GET exports", "path,volume,directory,clients,root,security,tls", SharingText.RowOf)),
            verbs.Make("show", "Show an export", [_path, verbs.Json], async run =>
            {
                var export = (await run.AskAsync<List<ExportOptions>>($"GET exports")).Find(one => one.IsAt(run.Get(_path)))
                    ?? throw OperationException.NotFound("export", run.Get(_path));
                run.Report(export, SharingText.Describe(export));
            }),
            verbs.Make(
                "set", "Change an export, or add it if it does not exist", [.. symbols, _yes], run => SetExportAsync(run, mayExist: true)),
            verbs.Change(
                "remove", "Remove an export; its files are kept", [_path], run => run.SendAsync($"DELETE exports?path={run.Get(_path)}"),
                run => $"removed export {run.Get(_path)}"),
        };
    }

    private async Task SetShareAsync(Invocation run, bool mayExist)
    {
        var (name, fields) = (run.Get(_name), new JsonObject());
        if (run.Get(_options) is { } options)
        {
            var read = ShareSettings.ReadOptions(options);
            fields = JsonSerializer.SerializeToNode(read, ApiJson.Options)!.AsObject();
            foreach (var other in SharePeople.ListUnnamed(read).Concat(["volume", "directory", "comment"])) fields.Remove(other);
        }

        fields["name"] = name;
        AddPlace(run, fields);
        if (run.Get(_comment) is { } comment) fields["comment"] = comment;
        _people.AddFields(run, fields);

        var shares = mayExist ? await run.AskAsync<List<ShareOptions>>($"GET shares") : [];
        if (shares.Find(share => share.IsNamed(name)) is { } known)
        {
            if (await _people.TryUpdateAsync(run, known, fields)) return;

            await AccessConsent.RequireAsync<ShareOptions>(run, $"POST shares/{name}/preview", fields, run.Get(_people.Yes));
            var changed = await run.AskAsync<SharingChange<ShareOptions>>($"PATCH shares/{name}", fields);
            SharingText.Report(run, changed, SharingText.Describe(changed.Result));
            return;
        }

        if (mayExist) WholeVolumeGuard.Check(name, fields, shares);
        if (!await _people.TryAddAsync(run, fields))
        {
            var change = await WholeVolumeGuard.AddAsync<SharingChange<ShareOptions>>(run, "share", name, fields);
            SharingText.Report(run, change, SharingText.Describe(change.Result));
        }

        if (mayExist) SharingText.NoteAdded("share", name);
    }

    private async Task SetExportAsync(Invocation run, bool mayExist)
    {
        var path = run.Get(_path);
        var fields = new JsonObject { ["path"] = path };
        AddPlace(run, fields);
        _protection.AddFields(run, fields);
        if (ReadClients(run) is { } clients) fields["clients"] = JsonSerializer.SerializeToNode(clients, ApiJson.Options);

        var exports = mayExist ? await run.AskAsync<List<ExportOptions>>($"GET exports") : [];
        var exists = exports.Exists(export => export.IsAt(path));

        // The gateway refuses a path without the slash.
        if (mayExist && !exists && path.StartsWith('/')) WholeVolumeGuard.Check(path, fields, exports);
        if (exists) await AccessConsent.RequireAsync<ExportOptions>(run, $"POST exports/preview?path={path}", fields, run.Get(_yes));
        var change = exists
            ? await run.AskAsync<SharingChange<ExportOptions>>($"PATCH exports?path={path}", fields)
            : await WholeVolumeGuard.AddAsync<SharingChange<ExportOptions>>(run, "export", path, fields);
        SharingText.Report(run, change, SharingText.Describe(change.Result));
        if (mayExist && !exists) SharingText.NoteAdded("export", path);
    }

    // An empty value is usually an unset variable of a script. It must not move anything.
    private void AddPlace(Invocation run, JsonObject fields)
    {
        if (run.Get(_volume) is { Length: > 0 } volume) fields["volume"] = volume;
        if (run.Get(_directory) is { Length: > 0 } directory) fields["directory"] = directory;
    }

    /// <summary>Null if the clients are to stay as they are.</summary>
    private List<ExportClientOptions>? ReadClients(Invocation run)
    {
        var texts = run.Get(_clients) ?? [];
        if (run.Get(_noClients)) return texts.Length == 0 ? [] : throw new SettingException("give --client or --no-clients, not both");
        try
        {
            return texts.Length == 0 ? null : [.. texts.SelectMany(ExportClientText.Read)];
        }
        catch (ExportException error)
        {
            throw new SettingException($"--client: {error.Message}");
        }
    }
}
