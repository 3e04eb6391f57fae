namespace Gateway.Administration.Api.Files;

/// <summary>Receives a whole file in one request.</summary>
internal static class Upload
{
    public static async Task RunAsync(ApiCall call)
    {
        var visit = new PatientVisit(call);
        var file = new PartialFile(call, visit, await visit.Current.LocateAsync(call["path"]), UploadKey.Random());
        await file.RequireAllowedAsync();
        var upload = await file.BeginAsync();
        try
        {
            await UploadContent.ReceiveAsync(call, visit, upload.File, 0, long.MaxValue);
            await file.PublishAsync(upload);
        }
        catch
        {
            // This fails only if the volume is lost. Its next owner deletes the partial file then.
            await ((Task)file.RemoveAsync(upload)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }
}
