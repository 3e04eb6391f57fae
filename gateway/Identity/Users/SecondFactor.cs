using System.Text.Json.Serialization;

namespace Gateway.Identity.Users;

/// <summary>A user's key for one-time codes (RFC 6238), and what all gateways must know about its use.</summary>
/// <param name="Secret">The key, sealed by <see cref="UserSecrets.OfFactors"/>.</param>
/// <param name="Step">The time step of the last accepted code. No code up to it is accepted again (RFC 6238 §5.2).</param>
internal sealed record SecondFactor(byte[] Secret, long Step)
{
    public const int FreeFailures = 4;

    private static readonly TimeSpan LockMin = TimeSpan.FromSeconds(30);

    /// <summary>Leaves somebody who has the password 24 guesses a day, of which each succeeds with a chance of 3 in a million.</summary>
    private static readonly TimeSpan LockMax = TimeSpan.FromHours(1);

    /// <summary>Wrong codes since the last right one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Failures { get; init; }

    /// <summary>No code is checked before this time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LockedUntil { get; init; }

    public SecondFactor AfterFailure(DateTimeOffset now)
    {
        var seconds = Math.Min(LockMin.TotalSeconds * Math.Pow(2, Failures - FreeFailures), LockMax.TotalSeconds);
        return this with { Failures = Failures + 1, LockedUntil = Failures < FreeFailures ? null : now.AddSeconds(seconds) };
    }
}

/// <summary>Who needs a second factor for the console and the API.</summary>
internal enum FactorRule
{
    Off,
    Administrators,
    Everybody,
}

/// <summary>Whether a user has a second factor.</summary>
internal enum FactorState
{
    Off,
    On,

    /// <summary>One is required. The user can do nothing but set it up.</summary>
    Missing,
}
