using Gateway.FileSystem;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// Receives a file in pieces, each in a request of its own. All state is in the rows of the volume, so any later owner can go on (ADR 46).
/// </summary>
internal sealed class ResumableUpload
{
    private const int IdLengthMax = 128;

    /// <summary>How much of a refused piece is still read. Browsers take an earlier response for a lost connection.</summary>
    private const int DrainBytesMax = 64 << 20;

    private readonly ApiCall _call;
    private readonly PatientVisit _visit;
    private readonly FilePlace _place;
    private readonly long _size;
    private readonly UInt128 _key;
    private readonly PartialFile _file;

    private ResumableUpload(ApiCall call, PatientVisit visit, FilePlace place, long size)
    {
        (_call, _visit, _place, _size) = (call, visit, place, size);
        _key = UploadKey.Of(call, place, size);
        _file = new PartialFile(call, visit, place, _key);
    }

    public static async Task<UploadState> ShowAsync(ApiCall call) => (await (await OpenAsync(call)).InspectAsync()).State;

    public static async Task<UploadState> SendAsync(ApiCall call) => await (await OpenAsync(call)).ReceiveAsync(call.Read("offset", 0L));

    public static async Task CancelAsync(ApiCall call)
    {
        var file = (await OpenAsync(call))._file;
        if ((await file.FindAsync(call.Aborted)).Row is { } row) ApiException.Require(await file.RemoveAsync(row), call["path"]);
    }

    private static async Task<ResumableUpload> OpenAsync(ApiCall call)
    {
        var size = call.Read("size", -1L);
        if (size < 0) throw ApiException.Invalid("size must be the number of bytes of the whole file");
        if (call["upload"].Length > IdLengthMax) throw ApiException.Invalid($"the id of an upload has at most {IdLengthMax} characters");

        var visit = new PatientVisit(call);
        return new ResumableUpload(call, visit, await visit.Current.LocateAsync(call["path"]), size);
    }

    private async Task<(FoundUpload Found, UploadState State)> InspectAsync()
    {
        var found = await _file.FindAsync(_call.Aborted);
        if (found.Row is { } row && IsPublished(row)) return (found, new UploadState(_size, IsComplete: true));

        await _file.RequireAllowedAsync();
        return (found, new UploadState(found.CanGoOn ? found.Row!.Received : 0, IsComplete: false));
    }

    // A file that somebody has changed since does not count.
    private bool IsPublished(UploadRow row) => row.Received == _size && _place.Present is { } present
        && (present.Inode, present.Size, present.ModifyTime) == (row.File, _size, new Timestamp(row.WrittenNanoseconds));

    private async Task<UploadState> ReceiveAsync(long offset)
    {
        // A request whose client is gone must not write into a file that a later one has published.
        using var alone = _call.Api.Limits.BeginPiece(_key);
        var (found, state) = await InspectAsync();
        if (state.IsComplete) return state;
        if (offset != state.Received)
            throw new ApiException(409, $"the upload of {_call["path"]} resumes at offset {state.Received}, not {offset}");

        if (found is { CanGoOn: false, Row: { } spoilt }) ApiException.Require(await _file.RemoveAsync(spoilt), _call["path"]);
        var upload = found.CanGoOn ? found.Row! : await _file.BeginAsync();
        var end = await WriteAsync(upload, offset);
        var recorded = await _visit.RunAsync(now => now.Tree.Uploads.RecordAsync(upload, end, now.Aborted), _call.Aborted);
        ApiException.Require(recorded, _call["path"]);
        if (end == _size) await _file.PublishAsync(upload);
        return new UploadState(end, end == _size);
    }

    private async Task<long> WriteAsync(UploadRow upload, long offset)
    {
        try
        {
            return await UploadContent.ReceiveAsync(_call, _visit, upload.File, offset, _size);
        }
        catch (ApiException error) when (error.Code != ErrorCode.Unavailable)
        {
            // It would keep a shared quota full for a day.
            if (error.Code == ErrorCode.NoSpace) await _file.RemoveAsync(upload);

            using var transfer = new Transfer(_call.Http);
            for (var drained = 0; drained < DrainBytesMax && await transfer.ReceiveAsync(transfer.Buffer) is > 0 and var count;)
                drained += count;
            throw;
        }
    }
}

/// <param name="Received">The number of bytes that are durable, and the <c>offset</c> of the next piece.</param>
/// <param name="IsComplete">The file has its name.</param>
internal sealed record UploadState(long Received, bool IsComplete);
