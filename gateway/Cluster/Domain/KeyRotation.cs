using Gateway.Cluster.Records;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Domain;

/// <summary>Changes the password of the computer account while clients work. Any thread.</summary>
/// <remarks>
/// The new keys are recorded as pending, every gateway confirms them, the domain gets the password, and the keys become current. All
/// state is in the record, so any gateway can continue after a crash.
/// </remarks>
/// <param name="apply">See <see cref="PendingPassword"/>.</param>
internal sealed class KeyRotation(
    IControlPlane control, KnownDomain known, Func<DomainRecord, CancellationToken, Task<uint>> apply, TimeProvider time)
{
    public static readonly TimeSpan Period = TimeSpan.FromDays(30);
    public static readonly TimeSpan RetiredFor = TimeSpan.FromDays(7);

    /// <summary>For this long, a rotation is left to the gateway that has begun it.</summary>
    public static readonly TimeSpan Abandoned = TimeSpan.FromMinutes(2);

    /// <summary>Longer than the presence of a gateway outlives it.</summary>
    public static readonly TimeSpan ConfirmationMax = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(200);

    private readonly Keyring _keyring = new(known.Secrets, time);

    public bool IsDue(DomainKeys keys) =>
        keys.Pending is { } pending ? AgeOf(pending) >= Abandoned : keys.Current.Password is not null && AgeOf(keys.Current) >= Period;

    /// <summary>Begins a rotation unless one is pending, and completes it.</summary>
    public async Task RotateAsync(CancellationToken cancellation)
    {
        var domain = await BeginAsync(cancellation);
        if (domain.Keys?.Pending is not { } pending || !await AwaitGatewaysAsync(pending, cancellation)) return;

        var next = _keyring.Renumber(pending, await apply(domain, cancellation));
        await ChangeAsync(
            keys => IsSame(keys.Pending, pending) ? _keyring.Replace(keys with { Pending = null }, next) : null, cancellation);
    }

    /// <summary>Records that a gateway accepts the pending keys. Reading the record has made it so.</summary>
    public Task ConfirmAsync(string gateway, CancellationToken cancellation) => ChangeAsync(
        keys => keys.Pending is null || keys.KnownBy.Contains(gateway)
            ? null
            : keys with { KnownBy = [.. keys.KnownBy.TakeLast(DomainKeys.KnownByMax - 1), gateway] },
        cancellation);

    public Task DropOldKeysAsync(CancellationToken cancellation) => ChangeAsync(
        keys => keys.Retired.All(IsNeeded) ? null : keys with { Retired = [.. keys.Retired.Where(IsNeeded)] }, cancellation);

    private static bool IsSame(KeySet? one, KeySet other) => one is not null && one.Keytab.AsSpan().SequenceEqual(other.Keytab);

    private TimeSpan AgeOf(KeySet set) => time.GetUtcNow() - set.Since;

    private bool IsNeeded(KeySet retired) => AgeOf(retired) < RetiredFor;

    private async Task<DomainRecord> BeginAsync(CancellationToken cancellation)
    {
        var domain = DomainSnapshot.RequireJoined(await known.ReadAsync(cancellation));
        if (domain.Keys is not { Current: { Password: not null } current })
            throw OperationException.Conflict("imported keys are changed in the realm", $"afterwards, {KeyTest.RepairOf(domain)}");

        DomainCheck.Require(DomainCheck.OfLibrary());
        var next = await _keyring.CreateAsync(domain, _keyring.Open(current)[0].Version + 1);
        return await ChangeAsync(
            keys => keys.Pending is null && IsSame(keys.Current, current) ? keys with { Pending = next } : null, cancellation);
    }

    /// <summary>False if the keys are no longer pending. A gateway that starts later reads the record before it serves.</summary>
    private async Task<bool> AwaitGatewaysAsync(KeySet pending, CancellationToken cancellation)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(LookAgain, time, cancellation))
        {
            if ((await known.ReadAsync(cancellation))?.Record.Keys is not { } keys || !IsSame(keys.Pending, pending)) return false;

            var running = (await control.ListAsync(GatewayRecord.Prefix, cancellation)).Values.Keys;
            var silent = string.Join(", ", running.Select(key => key[GatewayRecord.Prefix.Length..]).Except(keys.KnownBy));
            if (silent.Length == 0) return true;
            if (time.GetElapsedTime(began) >= ConfirmationMax)
                throw OperationException.Conflict($"the new keys have not reached {silent}", "the rotation continues when they have");
        }
    }

    /// <param name="change">Returns null to change nothing.</param>
    private async Task<DomainRecord> ChangeAsync(Func<DomainKeys, DomainKeys?> change, CancellationToken cancellation) =>
        (await known.ChangeAsync(
            now => now is { Keytab: not null, Record.Keys: { } keys } && change(keys) is { } next
                ? _keyring.With(now.Record, next)
                : now?.Record ?? throw new ControlPlaneException("The record of the domain was deleted."),
            cancellation)).Record;
}
