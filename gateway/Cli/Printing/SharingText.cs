using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Cli.Printing;

/// <summary>Prints shares and exports, and their changes.</summary>
internal static class SharingText
{
    public static void Report<T>(Invocation run, SharingChange<T> change, params IEnumerable<string> result)
    {
        run.Report(change, result.Concat(change.Removed.Select(restriction => $"removed: {restriction}")));
        Warn(change.Warnings);
    }

    public static void Warn(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings) Console.Error.WriteLine(PlainText.Of($"nasgate: warning: {warning}"));
    }

    public static void NoteAdded(string kind, string name) =>
        Console.Error.WriteLine(PlainText.Of($"nasgate: the {kind} {name} did not exist and was added"));

    public static string ClientsOf(ExportOptions export) =>
        export.Clients.Count == 0 ? "nobody" : string.Join(' ', export.Clients.Select(ExportClientText.Format));

    // The text of a client omits no_root_squash, because that is the default.
    public static string RootOf(ExportOptions export) => export.Clients.Where(client => client.Squash == Squash.None).ToList() switch
    {
        [] => "not trusted",
        _ when export.Protection().NeedsTicket => "not trusted",
        var all when all.Count == export.Clients.Count => "trusted (no_root_squash)",
        var some => $"trusted on {string.Join(' ', some.Select(client => client.Match))}",
    };

    public static string[] Describe(ShareOptions share) =>
    [
        $"share {share.Name}: directory /{share.Directory} of the volume {share.Volume}",
        $"options: {(ShareSettings.OptionsOf(share) is { Length: > 0 } all ? all : "none")}",
        $"comment: {(share.Comment.Length > 0 ? share.Comment : "none")}",
    ];

    public static string[] Describe(ExportOptions export) =>
    [
        $"export {export.Path}: directory /{export.Directory} of the volume {export.Volume}",
        $"clients: {ClientsOf(export)}",
        $"root: {RootOf(export)}",
        .. export.Protection().Describe(),
    ];

    public static string[] RowOf(ExportOptions export) =>
    [
        export.Path, export.Volume, "/" + export.Directory, ClientsOf(export), RootOf(export), export.Protection().FlavorText,
        ExportProtection.NameOf(export.Protection().Tls),
    ];
}
