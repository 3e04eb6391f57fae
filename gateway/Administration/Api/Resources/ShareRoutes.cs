using System.Text.Json;
using Gateway.Administration.Api.Files;
using Gateway.Administration.Importing;
using Gateway.Administration.Operations.Grants;
using Gateway.Administration.Operations.Sharing;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Administration.Api.Resources;

/// <summary>Shares, and the import of another server.</summary>
internal static class ShareRoutes
{
    public static IEnumerable<Route> All => [.. OfRecords, .. OfOwner.Select(route => route.AtOwner())];

    private static IEnumerable<Route> OfRecords =>
    [
        new Route("GET shares", Role.Viewer, "share list", "List the SMB shares")
            .Answers(call => call.Operations.Shares.ListAsync(call.Aborted)),
        new Route("POST shares", Role.Administrator, "share add", "Add a share")
            .Answers<ShareOptions, SharingChange<ShareOptions>>(AddAsync),
        new Route("PUT shares/{name}", Role.Administrator, "share set", "Add or replace a share. Absent fields get their defaults")
            .Does<ShareOptions>(async (call, share) =>
                call.Subject = Describe(await call.Operations.Shares.ReplaceAsync(share with { Name = call["name"] }, call.Aborted))),
        new Route("PATCH shares/{name}", Role.Administrator, "share set", "Change a share. Absent fields stay as they are")
        {
            Body = typeof(ShareOptions),
        }.Answers(ChangeAsync),
        new Route("POST shares/{name}/preview", Role.Administrator, "share set", "Preview the change of a share without making it")
        {
            Body = typeof(ShareOptions),
        }.Unaudited().Answers(async call =>
            await call.Operations.Shares.PreviewAsync(call["name"], await ReadPatchAsync(call), call.Aborted)),
        new Route("DELETE shares/{name}", Role.Administrator, "share remove", "Remove a share. Its files are kept")
            .Does(call => call.Operations.Shares.RemoveAsync(call["name"], call.Aborted)),
        new Route("GET folder-check?kind&volume&path", Role.Administrator, "share set", "Check a directory for a share or export")
            .Answers(SharingFolders.CheckAsync),
    ];

    private static IEnumerable<Route> OfOwner =>
    [
        new Route("POST volumes/{volume}/shares", Role.Administrator, "share add", "Add a share with its directory and its ACL")
            .Answers<NewShare, ShareMade>(SetUpAsync),
        new Route("POST volumes/{volume}/shares/preview", Role.Administrator, "share add", "Preview a share with its ACL")
            .Unaudited().Answers<NewShare, AccessPreview>((call, asked) => SetupOf(call, asked).PreviewAsync()),
        new Route("PATCH volumes/{volume}/shares/{name}", Role.Administrator, "share set", "Change the ACL of a share, and its options")
        {
            Body = typeof(ShareUpdate),
        }.Answers(UpdateAsync),
        new Route("POST volumes/{volume}/shares/{name}/preview", Role.Administrator, "share set", "Preview a change of its ACL")
        {
            Body = typeof(ShareUpdate),
        }.Unaudited().Answers(PreviewAsync),
        new Route("GET volumes/{volume}/unenforced?name", Role.Administrator, "share enforce", "List the shares whose list is not a limit")
            .Answers(call => call.Operations.ShareLists.ListUnenforcedAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
        new Route("POST volumes/{volume}/shares/{name}/enforce", Role.Administrator, "share enforce", "Make the ACL of a share a limit")
            .Answers(call => call.Operations.ShareLists.EnforceAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
        new Route("POST volumes/{volume}/import", Role.Administrator, "import", "Make the shares and exports of another server")
        {
            BodyBytesMax = 4 * ConfigText.LettersMax,
        }.Answers<ImportRequest, ImportReport>(ImportAsync),
    ];

    // For the audit trail.
    private static string Describe(ShareOptions share) => $"{share.Volume}:/{share.Directory} {ShareSettings.OptionsOf(share)}".TrimEnd();

    private static async Task<Func<ShareOptions, ShareOptions>> ReadPatchAsync(ApiCall call) =>
        ReadPatch(await call.ReadAsync<JsonElement>());

    // A program that knows only the two earlier fields can still lock guests out.
    private static Func<ShareOptions, ShareOptions> ReadPatch(JsonElement body)
    {
        var patch = new SharingPatch<ShareOptions>(body);
        return patch.Names("guestWrite") ? share => patch.ApplyTo(share with { GuestWriteOnly = false }) : patch.ApplyTo;
    }

    private static async Task<SharingChange<ShareOptions>> AddAsync(ApiCall call, ShareOptions share)
    {
        call.Subject = share.Name;
        var change = await call.Operations.Shares.AddAsync(share, call.Aborted);
        call.Subject += $": {Describe(change.Result)}";
        return await WarnAsync(call, change);
    }

    private static async Task<SharingChange<ShareOptions>> ChangeAsync(ApiCall call)
    {
        var change = await call.Operations.Shares.ChangeAsync(call["name"], await ReadPatchAsync(call), call.Aborted);
        call.Subject = Describe(change.Result);
        return await WarnAsync(call, change);
    }

    private static Task<SharingChange<ShareOptions>> WarnAsync(ApiCall call, SharingChange<ShareOptions> change) =>
        SharingFolders.WarnAsync(call, change, new ServedFolder(ServedFolder.Share, "", change.Result.Volume, change.Result.Directory));

    private static ShareSetup SetupOf(ApiCall call, NewShare asked) => new(call.Gateway, call.RequireServedVolume(), asked, call.Aborted);

    private static Task<ShareMade> SetUpAsync(ApiCall call, NewShare asked)
    {
        call.Subject = $"{asked.Share.Name}: {new PermissionChange { Write = asked.Write, Read = asked.Read }.Describe()}";
        return SetupOf(call, asked).RunAsync(call.Identity.Origin);
    }

    private static async Task<(ShareUpdate Update, Func<ShareOptions, ShareOptions> Change)> ReadUpdateAsync(ApiCall call)
    {
        var body = await call.ReadAsync<JsonElement>();
        var update = new SharingPatch<ShareUpdate>(body).ApplyTo(new ShareUpdate());
        return (update, update.Share is null ? share => share : ReadPatch(body.GetProperty("share")));
    }

    private static async Task<AccessPreview> PreviewAsync(ApiCall call)
    {
        var (update, change) = await ReadUpdateAsync(call);
        return await call.Operations.ShareLists.PreviewAsync(call.RequireServedVolume(), call["name"], update, change, call.Aborted);
    }

    private static async Task<ShareUpdated> UpdateAsync(ApiCall call)
    {
        var (update, change) = await ReadUpdateAsync(call);
        call.Subject = update.Describe();
        var done = await call.Operations.ShareLists.UpdateAsync(call.RequireServedVolume(), call["name"], update, change, call.Aborted);
        call.Subject = $"{Describe(done.Result)}: {call.Subject}";
        return done;
    }

    private static async Task<ImportReport> ImportAsync(ApiCall call, ImportRequest request)
    {
        var report = await ServerImport.RunAsync(call.Gateway, call.RequireServedVolume(), request, FileVisit.CallerOf(call), call.Aborted);
        call.Subject = string.Join(' ', report.Items.Where(step => step.State == ImportState.Made).Select(step => step.Name));
        return report;
    }
}
