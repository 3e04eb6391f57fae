using Gateway.Kubernetes.Csi.V1;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>The sizes that a request accepts.</summary>
/// <param name="Min">0 if the request leaves it open.</param>
internal readonly record struct SizeRange(long Min, long Max)
{
    public const long DefaultBytes = 1 << 30;

    public static SizeRange Of(CapacityRange? wanted)
    {
        var range = new SizeRange(wanted?.RequiredBytes ?? 0, wanted is { LimitBytes: not 0 } ? wanted.LimitBytes : long.MaxValue);
        return range.Min >= 0 && range.Min <= range.Max
            ? range
            : throw CsiErrors.Invalid("sizes must not be negative, and limit_bytes must not be below required_bytes");
    }

    public bool Contains(long bytes) => bytes >= Min && bytes <= Max;

    /// <summary>The size of a new claim. A copy never exceeds the requested size, which Kubernetes counts against quotas.</summary>
    public long Choose(long? sourceBytes)
    {
        var bytes = Min > 0 ? Min : Math.Min(sourceBytes ?? DefaultBytes, Max);
        return bytes < sourceBytes ? throw CsiErrors.Of(StatusCode.OutOfRange, $"the source needs a size of {sourceBytes} bytes") : bytes;
    }
}
