using Gateway.FileSystem;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Files;

/// <summary>Sends a directory, or some of its entries, as a ZIP file while it reads them.</summary>
internal static class ArchiveDownload
{
    /// <summary>Checks a selection, and keeps it for the download.</summary>
    public static async Task<Selection> SelectAsync(ApiCall call, SelectedNames chosen)
    {
        if (chosen.Names.Contains(null)) throw ApiException.Invalid("a name of the selection is null");

        var visit = FileVisit.Of(call).At(FileVisit.ReadAt(call));
        using var slot = IsLarge(await MeasureAsync(call, visit, chosen.Names)) ? call.Api.Limits.BeginLargeArchive() : null;
        return new Selection(call.Api.Selections.Add(call.Identity, chosen.Names));
    }

    public static async Task RunAsync(ApiCall call)
    {
        var visit = new PatientVisit(call, FileVisit.ReadAt(call));
        var names = call["selection"] is [_, ..] id ? call.Api.Selections.Take(call.Identity, id) : [];
        var isLarge = IsLarge(await MeasureAsync(call, visit.Current, names));
        using var slot = isLarge ? call.Api.Limits.BeginLargeArchive() : null;
        DownloadHeaders.WriteAttachment(call.Http.Response, (PathNames.Of(call["path"]).LastOrDefault() ?? call["volume"]) + ".zip");
        call.Http.Response.ContentType = "application/zip";
        if (HttpMethods.IsHead(call.Http.Request.Method)) return;

        // The directory may grow meanwhile.
        var memoryBytesMax = ArchiveScope.SmallMemoryBytesMax + (isLarge ? ArchiveScope.MemoryBytesMax : ArchiveScope.SmallMemoryBytesMax);
        using var transfer = new Transfer(call.Http);
        var writer = await ArchiveWriter.BeginAsync(transfer, memoryBytesMax);
        await new ArchiveWalk(call, visit, transfer, writer).AddAllAsync(new ArchiveScope(call["path"], names));
        await writer.EndAsync();
    }

    private static bool IsLarge(long memoryBytes) => memoryBytes > ArchiveScope.SmallMemoryBytesMax;

    private static Task<long> MeasureAsync(ApiCall call, FileVisit visit, IReadOnlyList<string> names) =>
        new ArchiveScope(call["path"], names).MeasureAsync(visit, call.Gateway.Time);
}

/// <param name="Names">Paths from the directory. An empty list stands for all of it.</param>
internal sealed record SelectedNames(IReadOnlyList<string> Names);

/// <param name="Id">The value of <c>selection</c> for one archive, valid for a minute.</param>
internal sealed record Selection(string Id);
