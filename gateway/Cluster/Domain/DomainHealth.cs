using Gateway.Cluster.Alerts;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>The latest findings of this gateway about the domain, and their alerts. Any thread.</summary>
internal sealed class DomainHealth(KnownDomain known, KeyTest test, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(15);

    private volatile Findings? _last;

    /// <summary>Why this gateway has last failed to rotate the keys.</summary>
    public string? RotationFailure { get; set; }

    public bool IsDue => _last is not { } last || last.Version != known.Newest?.Version || time.GetElapsedTime(last.At) >= Period
        || last.Checks.Exists(check => check.Result == CheckResult.Problem && (check.Topic != DomainCheck.KeysTopic || !CanLock));

    public IReadOnlyList<DomainCheck> Checks =>
        known.Newest?.Record is { Keytab: not null } domain ? [.. _last?.Checks ?? [], .. CheckRotation(domain)] : [];

    // A test with wrong keys counts as a wrong password. An imported account may be a user, whom frequent ones would lock.
    private bool CanLock => known.Newest?.Record.Keys?.Current.Password is null;

    public async Task TestAsync(CancellationToken cancellation)
    {
        if (known.Newest is not { Record.Keytab: not null } domain) return;

        var checks = await test.RunAsync(domain.Record, domain.Keytab, cancellation);

        // Names of multicast DNS need no record.
        var names = domain.Record.Names.Where(name => name.Split('.') is not [_, "local"]);
        if (checks[0].Result == CheckResult.Ok)
            checks.AddRange(await Task.WhenAll(names.Select(name => DomainCheck.OfNameAsync(name, cancellation))));
        if (!(_last?.Version > domain.Version)) _last = new Findings(domain.Version, time.GetTimestamp(), checks);
    }

    public IEnumerable<Alert> FindAlerts(string gateway) =>
        Checks.Where(check => check.Result == CheckResult.Problem).Select(check => AlertOf(check, gateway)).DistinctBy(alert => alert.Id);

    private static Alert AlertOf(DomainCheck check, string gateway)
    {
        var advice = $"Cause: {check.Text}. Remedy: {check.Advice}";
        return check.Topic switch
        {
            DomainCheck.ControllerTopic => AlertRule.DomainUnreachable.Raise(gateway, "No domain controller answers", advice),
            DomainCheck.RotationTopic => AlertRule.KeysNotRotated.Raise("domain", "The keys for the domain cannot be changed", advice),
            _ => AlertRule.TicketsRefused.Raise(gateway, "Users of the domain cannot log on", advice),
        };
    }

    private IEnumerable<DomainCheck> CheckRotation(DomainRecord domain)
    {
        if (domain.Keys?.Pending is not { } pending) yield break;

        yield return new DomainCheck(
            DomainCheck.RotationTopic, time.GetUtcNow() - pending.Since < KeyRotation.Abandoned ? CheckResult.Warning : CheckResult.Problem,
            $"a rotation is unfinished since {pending.Since:u}{(RotationFailure is { } cause ? $" ({cause})" : "")}",
            "old and new keys work meanwhile; to try again now: nasgate domain rotate");
    }

    private sealed record Findings(long Version, long At, List<DomainCheck> Checks);
}
