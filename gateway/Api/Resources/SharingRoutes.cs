using Gateway.Hosting;
using Gateway.Importing;
using Gateway.Nfs.Exports;
using Gateway.Operations;
using Gateway.Settings;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Shares and exports.</summary>
internal static class SharingRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET shares", Role.Viewer, "share list", "List the SMB shares").Answers(ShareChanges.List.ListAsync),
        new Route("POST shares", Role.Administrator, "share add", "Add a share")
            .Answers<ShareOptions, SharingChange<ShareOptions>>(ShareChanges.AddAsync),
        new Route("POST volumes/{volume}/shares", Role.Administrator, "share add", "Add a share with its directory and its people")
            .AtOwner().Answers<NewShare, ShareMade>(ShareSetup.RunAsync),
        new Route("PUT shares/{name}", Role.Administrator, "share set", "Add or replace a share. Absent fields get their defaults")
            .Does<ShareOptions>(ShareChanges.ReplaceAsync),
        new Route("PATCH shares/{name}", Role.Administrator, "share set", "Change a share. Absent fields stay as they are")
        {
            Body = typeof(ShareOptions),
        }.Answers(ShareChanges.PatchAsync),
        new Route("DELETE shares/{name}", Role.Administrator, "share remove", "Remove a share. Its files are kept")
            .Does(call => ShareChanges.List.RemoveAsync(call, call["name"])),
        new Route("GET exports", Role.Viewer, "export list", "List the NFS exports").Answers(ExportChanges.List.ListAsync),
        new Route("POST exports", Role.Administrator, "export add", "Add an export")
            .Answers<ExportOptions, SharingChange<ExportOptions>>(ExportChanges.AddAsync),
        new Route(
            "PUT exports?path", Role.Administrator, "export set",
            "Add or replace an export. Absent fields get their defaults, but security and tls stay as they are")
            .Does<ExportOptions>(ExportChanges.ReplaceAsync),
        new Route("PATCH exports?path", Role.Administrator, "export set", "Change an export. Absent fields stay as they are")
        {
            Body = typeof(ExportOptions),
        }.Answers(ExportChanges.PatchAsync),
        new Route("DELETE exports?path", Role.Administrator, "export remove", "Remove an export. Its files are kept")
            .Does(call => ExportChanges.List.RemoveAsync(call, call["path"])),
        new Route("POST volumes/{volume}/import", Role.Administrator, "import", "Make the shares and exports of another server")
        {
            BodyBytesMax = 4 * ConfigText.LettersMax,
        }.AtOwner().Answers<ImportRequest, ImportReport>(ServerImport.RunAsync),
        new Route("GET folder-check?kind&volume&path", Role.Administrator, "share set", "Check a directory for a share or export")
            .Answers(call => SharingFolders.CheckAsync(call, FolderOf(call))),
    ];

    private static ServedFolder FolderOf(ApiCall call) => call["kind"] is ServedFolder.Share or ServedFolder.Export
        ? new ServedFolder(call["kind"], "", SharingFolders.VolumeOf(call, call["volume"]), call["path"])
        : throw ApiException.Invalid($"the kind must be {ServedFolder.Share} or {ServedFolder.Export}");
}
