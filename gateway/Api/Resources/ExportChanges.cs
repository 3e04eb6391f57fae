using System.Text.Json;
using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Nfs.Exports;
using Gateway.Operations;

namespace Gateway.Api.Resources;

/// <summary>Adds, replaces and changes exports.</summary>
internal static class ExportChanges
{
    public static SharingList<ExportOptions> List { get; } = new(ExportsRecord.Key, ServedFolder.Export)
    {
        Configured = options => options.Exports,
        Read = value => SharingRecords.ReadExports(value, SharingRecords.Request),
        Write = SharingRecords.Write,
        WithDefaults = ExportTable.WithDefaults,
        IsNamed = (export, path) => export.IsAt(path),
    };

    public static async Task<SharingChange<ExportOptions>> AddAsync(ApiCall call, ExportOptions export)
    {
        call.Subject = export.Path;
        var shares = await ShareChanges.List.ListAsync(call);
        var change = await ReviewAsync(call, await List.AddAsync(call, export.Path, Complete(call, export)));
        return change with { Warnings = [.. change.Warnings, .. SharingReview.SharesAbove(change.Result, shares)] };
    }

    public static Task ReplaceAsync(ApiCall call, ExportOptions export) =>
        List.EditAsync(call, call["path"], before => KeepProtection(before, Complete(call, export with { Path = call["path"] })));

    public static async Task<SharingChange<ExportOptions>> PatchAsync(ApiCall call)
    {
        var patch = new SharingPatch<ExportOptions>(await call.ReadAsync<JsonElement>());
        return await ReviewAsync(call, await List.ChangeAsync(call, call["path"], before =>
        {
            var export = KeepProtection(before, patch.ApplyTo(before));
            if (!before.IsAt(export.Path)) throw ApiException.Invalid("an export cannot be renamed; add another, and remove this one");
            if (export.Volume != before.Volume) SharingFolders.RequireVolume(call, export.Volume);
            return export with
            {
                Path = before.Path,
                Directory = export.Directory.Trim('/'),
                Clients = export.Clients.SequenceEqual(before.Clients) ? before.Clients : ReadClients(export),
            };
        }));
    }

    // A client from before these fields drops them when it reads an export and writes it back.
    private static ExportOptions KeepProtection(ExportOptions? before, ExportOptions export) =>
        (export with { Security = export.Security ?? before?.Security, Tls = export.Tls ?? before?.Tls }).WithoutDefaults();

    private static ExportOptions Complete(ApiCall call, ExportOptions export) => export with
    {
        Volume = SharingFolders.VolumeOf(call, export.Volume),
        Directory = export.Directory.Trim('/'),
        Clients = ReadClients(export),
    };

    private static List<ExportClientOptions> ReadClients(ExportOptions export)
    {
        try
        {
            return [.. export.Clients.SelectMany(client => ExportClientText.Read(client ?? throw new ExportException("a client is null")))];
        }
        catch (ExportException error)
        {
            throw new ApiException(409, error.Message) { Code = ErrorCode.Invalid };
        }
    }

    private static Task<SharingChange<ExportOptions>> ReviewAsync(ApiCall call, SharingEdit<ExportOptions> edit)
    {
        var change = SharingReview.Of(edit.Before, edit.After, edit.All);
        return SharingFolders.WarnAsync(
            call,
            change with { Warnings = [.. change.Warnings, .. NfsExposure.ListMissing(call.Gateway, edit.After)] },
            new ServedFolder(ServedFolder.Export, edit.After.Path, edit.After.Volume, edit.After.Directory));
    }
}
