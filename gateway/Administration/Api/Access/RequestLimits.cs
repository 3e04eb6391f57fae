using Microsoft.AspNetCore.Http.Features;

namespace Gateway.Administration.Api.Access;

/// <summary>Rate limits, so that one caller cannot exhaust the API. Any thread.</summary>
/// <remarks>ASP.NET's partitioned limiter has a timer that would wake an idle gateway ten times a second.</remarks>
internal sealed class RequestLimits
{
    private const int StrangersPerSecond = 20;
    private const int CallersPerSecond = 500;
    private const int StrangersMax = 1024;

    private readonly Dictionary<(string Name, string From), int> _counts = [];
    private readonly FairSlots _transfers = new(total: 16, each: 4);
    private readonly FairSlots _largeArchives = new(total: 1, each: 1);
    private readonly FairSlots _pieces = new(total: 16, each: 1);
    private long _second;

    /// <param name="bytesMax">Null for no limit.</param>
    public static void AllowBody(ApiCall call, long? bytesMax) =>
        call.Http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = bytesMax;

    public void Count(ApiIdentity caller, TimeProvider time)
    {
        var (second, isStranger) = (time.GetTimestamp() / time.TimestampFrequency, caller.Kind == IdentityKind.Nobody);
        lock (_counts)
        {
            if (second != _second) _counts.Clear();
            _second = second;
            var count = _counts.GetValueOrDefault((caller.Name, caller.From));
            if (isStranger ? count >= StrangersPerSecond || _counts.Count >= StrangersMax : count >= CallersPerSecond)
                throw new ApiException(429, "too many requests in one second");
            _counts[(caller.Name, caller.From)] = count + 1;
        }
    }

    /// <summary>Admits an upload or a download, of any size.</summary>
    public IDisposable BeginTransfer(ApiCall call)
    {
        AllowBody(call, null);
        return _transfers.TryTake(call.Identity.Origin.User!)
            ?? throw new ApiException(429, "too many uploads and downloads are in progress");
    }

    /// <summary>Admits one request at a time for each upload.</summary>
    public IDisposable BeginPiece(UInt128 upload) =>
        _pieces.TryTake($"{upload:x}") ?? throw new ApiException(429, "another piece of this upload is still being received");

    /// <summary>Admits an archive whose list of entries takes much memory.</summary>
    public IDisposable BeginLargeArchive() => _largeArchives.TryTake("")
        ?? throw new ApiException(429, "another archive of very many files is being sent", "try again later, or choose fewer files");
}
