using Gateway.FileSystem.Tables;

namespace Gateway.Administration.Operations.Quotas;

/// <summary>A change of limits. Null keeps a limit, and 0 removes it.</summary>
internal sealed record QuotaChange(long? SoftBytes = null, long? HardBytes = null, long? SoftFiles = null, long? HardFiles = null)
{
    /// <summary>Replaces all four limits.</summary>
    public static QuotaChange To(QuotaLimits limits) => new(limits.SoftBytes, limits.HardBytes, limits.SoftFiles, limits.HardFiles);

    /// <exception cref="OperationException">The resulting limits are invalid.</exception>
    public QuotaLimits ApplyTo(QuotaLimits old)
    {
        var limits = new QuotaLimits(
            SoftBytes ?? old.SoftBytes, HardBytes ?? old.HardBytes, SoftFiles ?? old.SoftFiles, HardFiles ?? old.HardFiles);
        RequireValid(limits.SoftBytes, limits.HardBytes, "bytes", SoftBytes is null || HardBytes is null);
        RequireValid(limits.SoftFiles, limits.HardFiles, "files", SoftFiles is null || HardFiles is null);
        return limits;
    }

    private static void RequireValid(long soft, long hard, string unit, bool isOneKept)
    {
        if (soft < 0 || hard < 0) throw OperationException.Invalid("a limit must not be negative");
        if (hard == 0 || soft <= hard) return;

        var advice = isOneKept ? "change both limits in one step" : "lower the soft limit, or raise the hard limit";
        throw OperationException.Invalid($"the soft limit of {soft:N0} {unit} would be above the hard limit of {hard:N0}; {advice}");
    }
}

/// <param name="Limits">The limits after the change.</param>
/// <param name="Before">The limits before the change.</param>
internal sealed record QuotaChanged(QuotaLimits Limits, QuotaLimits Before);
