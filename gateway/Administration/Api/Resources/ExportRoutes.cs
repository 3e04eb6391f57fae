using System.Text.Json;
using Gateway.Administration.Operations.Sharing;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Nfs.Exports;

namespace Gateway.Administration.Api.Resources;

/// <summary>Exports.</summary>
internal static class ExportRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET exports", Role.Viewer, "export list", "List the NFS exports")
            .Answers(call => call.Operations.Exports.ListAsync(call.Aborted)),
        new Route("POST exports", Role.Administrator, "export add", "Add an export")
            .Answers<ExportOptions, SharingChange<ExportOptions>>(AddAsync),
        new Route(
            "PUT exports?path", Role.Administrator, "export set",
            "Add or replace an export. Absent fields get their defaults, but security and tls stay as they are")
            .Does<ExportOptions>(async (call, export) =>
                call.Subject = Describe(await call.Operations.Exports.ReplaceAsync(export with { Path = call["path"] }, call.Aborted))),
        new Route("PATCH exports?path", Role.Administrator, "export set", "Change an export. Absent fields stay as they are")
        {
            Body = typeof(ExportOptions),
        }.Answers(ChangeAsync),
        new Route("POST exports/preview?path", Role.Administrator, "export set", "Preview the change of an export without making it")
        {
            Body = typeof(ExportOptions),
        }.Unaudited().Answers(async call =>
            await call.Operations.Exports.PreviewAsync(call["path"], await ReadPatchAsync(call), call.Aborted)),
        new Route("DELETE exports?path", Role.Administrator, "export remove", "Remove an export. Its files are kept")
            .Does(call => call.Operations.Exports.RemoveAsync(call["path"], call.Aborted)),
    ];

    // For the audit trail.
    private static string Describe(ExportOptions export) => string.Join(
        "; ",
        [
            $"{export.Volume}:/{export.Directory}",
            $"clients: {string.Join(' ', export.Clients.Select(ExportClientText.Format).DefaultIfEmpty("nobody"))}",
            .. export.Protection().Describe(),
        ]);

    private static async Task<Func<ExportOptions, ExportOptions>> ReadPatchAsync(ApiCall call) =>
        new SharingPatch<ExportOptions>(await call.ReadAsync<JsonElement>()).ApplyTo;

    private static async Task<SharingChange<ExportOptions>> AddAsync(ApiCall call, ExportOptions export)
    {
        call.Subject = export.Path;
        var change = await call.Operations.Exports.AddAsync(export, call.Aborted);
        call.Subject += $": {Describe(change.Result)}";
        return await WarnAsync(call, change);
    }

    private static async Task<SharingChange<ExportOptions>> ChangeAsync(ApiCall call)
    {
        var change = await call.Operations.Exports.ChangeAsync(call["path"], await ReadPatchAsync(call), call.Aborted);
        call.Subject = Describe(change.Result);
        return await WarnAsync(call, change);
    }

    private static Task<SharingChange<ExportOptions>> WarnAsync(ApiCall call, SharingChange<ExportOptions> change) =>
        SharingFolders.WarnAsync(call, change, new ServedFolder(ServedFolder.Export, "", change.Result.Volume, change.Result.Directory));
}
