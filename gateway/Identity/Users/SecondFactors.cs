using System.Security.Cryptography;
using Gateway.Replication.Links;
using OtpNet;

namespace Gateway.Identity.Users;

/// <summary>Changes a user's second factor by compare-and-set, unless the credentials have changed. Returns the new record.</summary>
internal delegate ValueTask<UserRecord> FactorUpdate(
    UserRecord user, Func<SecondFactor?, SecondFactor?> change, CancellationToken cancellation);

/// <summary>Sets up and checks the one-time codes of users: six digits, HMAC-SHA-1, 30 seconds, as all apps have it (ADR 45).</summary>
/// <remarks>Any thread. Each check is a compare-and-set, so its limits hold across gateways and restarts.</remarks>
internal sealed class SecondFactors(FactorUpdate update, ClusterSecret secret, TimeProvider time)
{
    /// <summary>As RFC 4226 §4 recommends.</summary>
    public const int KeyBytes = 20;

    private const int KeyLetters = KeyBytes * 8 / 5;

    private readonly UserSecrets _secrets = UserSecrets.OfFactors(secret);

    /// <summary>In Base32, as apps take it.</summary>
    public static string NewKey() => Base32Encoding.ToString(RandomNumberGenerator.GetBytes(KeyBytes));

    public static FactorState StateOf(UserRecord user, FactorRule rule) => user.Factor is not null ? FactorState.On
        : rule == FactorRule.Off || (rule == FactorRule.Administrators && user.Role != Role.Administrator) ? FactorState.Off
        : FactorState.Missing;

    /// <param name="code">Shows that the user's app has the key, and that its clock is right.</param>
    /// <exception cref="OperationException">The key or the code is wrong, or the user has a second factor.</exception>
    public ValueTask<UserRecord> EnrolAsync(UserRecord user, string key, string code, CancellationToken cancellation)
    {
        if (user.Factor is not null) throw OperationException.Conflict("you already have a second factor", "remove it first");
        if (key.Length != KeyLetters || !key.All(letter => letter is (>= 'A' and <= 'Z') or (>= '2' and <= '7')))
            throw OperationException.Invalid($"the key must be {KeyLetters} letters of Base32");

        var bytes = Base32Encoding.ToBytes(key);
        var step = StepOf(bytes, code) ?? throw new OperationException(
            ErrorCode.Invalid, "the code does not match the key", "check the clocks of your phone and of the server");
        var factor = new SecondFactor(_secrets.Seal(HolderOf(user), bytes), step);
        return update(user, _ => factor, cancellation);
    }

    /// <summary>True for a code of the user's key that is current, and newer than the last accepted one.</summary>
    /// <exception cref="OperationException">There were too many wrong codes.</exception>
    public async Task<bool> AcceptAsync(UserRecord user, string code, CancellationToken cancellation)
    {
        var key = new byte[KeyBytes];
        var step = _secrets.TryOpen(HolderOf(user), user.Factor!.Secret, key) ? StepOf(key, code) : null;
        var after = await update(user, now => Use(now!, step), cancellation);
        return after.Factor!.Failures == 0;
    }

    // A user of the domain may be renamed.
    private static string HolderOf(UserRecord user) => user.Domain?.Sid ?? user.Name;

    private SecondFactor Use(SecondFactor factor, long? step)
    {
        var now = time.GetUtcNow();
        if (factor.LockedUntil > now)
            throw new OperationException(ErrorCode.TooManyRequests, "too many wrong codes", $"try again after {factor.LockedUntil:u}");
        return step > factor.Step ? new SecondFactor(factor.Secret, step.Value) : factor.AfterFailure(now);
    }

    /// <summary>The codes before and after the current one count too. Apps show a space in the middle.</summary>
    private long? StepOf(byte[] key, string code) => new Totp(key).VerifyTotp(
        time.GetUtcNow().UtcDateTime, code.Replace(" ", "", StringComparison.Ordinal), out var step, new VerificationWindow(1, 1))
        ? step
        : null;
}
