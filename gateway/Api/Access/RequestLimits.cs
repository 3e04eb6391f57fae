using Microsoft.AspNetCore.Http.Features;

namespace Gateway.Api.Access;

/// <summary>Rate limits, so that one caller cannot exhaust the API. Any thread.</summary>
/// <remarks>ASP.NET's partitioned limiter has a timer that would wake an idle gateway ten times a second.</remarks>
internal sealed class RequestLimits
{
    private const int StrangersPerSecond = 20;
    private const int CallersPerSecond = 500;
    private const int StrangersMax = 1024;

    private readonly Dictionary<(string Name, string From), int> _counts = [];
    private readonly FairSlots _transfers = new(total: 16, each: 4);
    private long _second;

    public void Count(Identity caller, TimeProvider time)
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

    /// <param name="bytesMax">Null for any size.</param>
    public static void AllowBody(ApiCall call, long? bytesMax) =>
        call.Http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = bytesMax;

    /// <summary>Admits an upload or a download, of any size.</summary>
    public IDisposable BeginTransfer(ApiCall call)
    {
        AllowBody(call, null);
        return _transfers.TryTake(call.Identity.Origin.User!)
            ?? throw new ApiException(429, "too many uploads and downloads are in progress");
    }
}
