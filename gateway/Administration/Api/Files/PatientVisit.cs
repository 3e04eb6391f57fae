using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// Repeats the steps of a transfer while the volume is unavailable. That is reported after ten seconds without a majority, which a busy
/// disk can cause, and when the gateway reopens the volume. NFS and SMB clients then repeat one request; an HTTP client would have to
/// begin again.
/// </summary>
/// <param name="at">A time or the name of a snapshot; empty for the present.</param>
internal sealed class PatientVisit(ApiCall call, string at = "")
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private FileVisit _visit = FileVisit.Of(call).At(at);

    public FileVisit Current => _visit;

    private bool HasMoved => call.Owner is { } owner && owner != call.Gateway.Options.Name;

    /// <param name="step">Must be idempotent: after Unavailable it may have taken effect. Steps may run at the same time.</param>
    /// <exception cref="ApiException">The volume has not come back in time, or another gateway serves it now.</exception>
    public async Task<FileStatus> RunAsync(Func<FileVisit, ValueTask<FileStatus>> step, CancellationToken cancellation)
    {
        var time = call.Gateway.Time;
        var began = time.GetTimestamp();
        var status = await TryAsync(step, _visit);
        while (status == FileStatus.Unavailable)
        {
            if (HasMoved) throw new ApiException(503, $"the volume {call["volume"]} has moved to another gateway", "try again");
            if (time.GetElapsedTime(began) >= WaitMax)
            {
                throw new ApiException(
                    503, $"volume {call["volume"]} has been unavailable for two minutes", "nasgate status shows what it is waiting for");
            }

            await Task.Delay(Pause, time, cancellation);
            if (call.Gateway.Server.Find(call["volume"]) is not { } tree) continue;

            _visit = (_visit with { Tree = tree }).At(at);
            status = await TryAsync(step, _visit);
        }

        return status;
    }

    private static async ValueTask<FileStatus> TryAsync(Func<FileVisit, ValueTask<FileStatus>> step, FileVisit visit)
    {
        try
        {
            return await step(visit);
        }
        catch (ObjectDisposedException)
        {
            // The gateway has closed the volume, and may open it again.
            return FileStatus.Unavailable;
        }
    }
}
