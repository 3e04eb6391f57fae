using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>The usage and the limits of an account in one unit, bytes or files. 0 means no limit.</summary>
/// <param name="OverSince">When the usage exceeded the soft limit, in nanoseconds since 1970. 0 while it is within.</param>
internal readonly record struct Allowance(Int128 Used, long Soft, long Hard, long OverSince)
{
    /// <summary>How long the usage may exceed the soft limit before that limit is enforced.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromDays(7);

    public bool IsLimited => Soft != 0 || Hard != 0;

    /// <summary>When the grace period expires. Null while the usage is within the soft limit.</summary>
    public DateTimeOffset? GraceEnds =>
        OverSince == 0 ? null : DateTimeOffset.UnixEpoch.AddTicks(OverSince / TimeSpan.NanosecondsPerTick) + Grace;

    /// <summary>How much may still be added at the given time.</summary>
    public Int128 Remaining(long now)
    {
        if (OverSince != 0 && now - OverSince >= Grace.Ticks * TimeSpan.NanosecondsPerTick) return 0;
        return Hard == 0 ? Int128.MaxValue : Int128.Max(0, Hard - Used);
    }

    public Allowance Add(Int128 amount, long now)
    {
        var isOver = Soft != 0 && Used + amount > Soft;
        var since = OverSince == 0 || RecordClock.IsAhead(OverSince, now) ? now : OverSince;
        return this with { Used = Used + amount, OverSince = isOver ? since : 0 };
    }

    public Allowance Limit(long soft, long hard, long now) => (this with { Soft = soft, Hard = hard }).Add(0, now);
}
