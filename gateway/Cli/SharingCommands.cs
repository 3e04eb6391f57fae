using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>The commands under <c>share</c> and <c>export</c>.</summary>
internal sealed class SharingCommands(Verbs verbs)
{
    private const string ClientOptions = "ro, root_squash, all_squash, secure, anonuid=N, anongid=N";

    private readonly Option<string> _directory = Verbs.Option<string>("--directory", "within the volume; its root when absent", "PATH");

    public Command Share()
    {
        var name = Verbs.Argument("NAME", "the share's name");
        var comment = Verbs.Option<string>("--comment", "shown to clients", "TEXT");
        var options = Verbs.Option<string>("--options", "as in --shares of the gateway, such as ro:encrypt", "OPTION:…");
        return new Command("share", "Show and change what is shared over SMB")
        {
            verbs.Make("list", "List the shares", [verbs.Json], run => run.ListAsync<ShareOptions>(
                $"GET shares", "name,volume,directory,options,comment",
                share => [share.Name, share.Volume, "/" + share.Directory, ShareSettings.OptionsOf(share), share.Comment])),
            verbs.Make("set", "Add or replace a share", [name, verbs.Volume, _directory, comment, options], run =>
            {
                if (!ShareSettings.TryParseOne($"share=:{run.Get(options)}".TrimEnd(':'), out var share))
                    throw new SettingException($"--options: a share is {ShareSettings.Form}");
                share = share with { Volume = run.Volume, Directory = run.Get(_directory) ?? "", Comment = run.Get(comment) ?? "" };
                return run.SendAsync($"PUT shares/{run.Get(name)}", share);
            }),
            verbs.Make("remove", "Remove a share; its files stay", [name], run => run.SendAsync($"DELETE shares/{run.Get(name)}")),
        };
    }

    public Command Export()
    {
        var path = Verbs.Argument("PATH", "what clients mount, such as /files");
        var clients = Verbs.Option<string[]>("--client", $"who may mount, once for each; options: {ClientOptions}", "RANGE,OPTION,…");
        return new Command("export", "Show and change what is exported over NFS")
        {
            verbs.Make("list", "List the exports", [verbs.Json], run => run.ListAsync<ExportOptions>(
                $"GET exports", "path,volume,directory,clients",
                one => [one.Path, one.Volume, "/" + one.Directory, string.Join(' ', one.Clients.Select(client => client.Match))])),
            verbs.Make("set", "Add or replace an export", [path, verbs.Volume, _directory, clients], run => run.SendAsync(
                $"PUT exports?path={run.Get(path)}",
                new ExportOptions
                {
                    Volume = run.Volume,
                    Directory = run.Get(_directory) ?? "",
                    Clients = [.. run.Get(clients)!.Select(ParseClient)],
                })),
            verbs.Make("remove", "Remove an export; its files stay", [path], run => run.SendAsync($"DELETE exports?path={run.Get(path)}")),
        };
    }

    private static ExportClientOptions ParseClient(string text) =>
        text.Split(',').Skip(1).Aggregate(new ExportClientOptions { Match = text.Split(',')[0] }, WithOption);

    private static ExportClientOptions WithOption(ExportClientOptions client, string option) => option.Split('=') switch
    {
        ["ro"] => client with { ReadOnly = true },
        ["root_squash"] => client with { Squash = Squash.Root },
        ["all_squash"] => client with { Squash = Squash.All },
        ["secure"] => client with { PrivilegedPortsOnly = true },
        ["anonuid", var number] when uint.TryParse(number, out var uid) => client with { AnonymousUserId = uid },
        ["anongid", var number] when uint.TryParse(number, out var gid) => client with { AnonymousGroupId = gid },
        _ => throw new SettingException($"--client: '{option}' is none of {ClientOptions}"),
    };
}
