using Gateway.FileSystem.Tables;

namespace Gateway.Operations;

/// <summary>What is to change of the limits. What is null stays, and 0 is no limit.</summary>
internal sealed record QuotaChange(long? SoftBytes = null, long? HardBytes = null, long? SoftFiles = null, long? HardFiles = null)
{
    public QuotaLimits ApplyTo(QuotaLimits old) =>
        new(SoftBytes ?? old.SoftBytes, HardBytes ?? old.HardBytes, SoftFiles ?? old.SoftFiles, HardFiles ?? old.HardFiles);
}

internal sealed record QuotaChanged(QuotaLimits Limits, QuotaLimits Before);
