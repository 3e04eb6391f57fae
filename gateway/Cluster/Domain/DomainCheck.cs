using Gateway.FileSystem.Security;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

internal enum CheckResult
{
    Ok,
    Warning,
    Problem,
}

/// <summary>One finding about the domain. Scripts rely on the topics.</summary>
/// <param name="Topic">library, versions, controller, clock, name, ids, keys or rotation.</param>
/// <param name="Result">A problem prevents a join, or raises an alert afterwards.</param>
/// <param name="Text">What was found.</param>
/// <param name="Advice">What to do about it.</param>
internal sealed record DomainCheck(string Topic, CheckResult Result, string Text, string? Advice = null)
{
    public const string ControllerTopic = "controller";
    public const string ClockTopic = "clock";
    public const string KeysTopic = "keys";
    public const string RotationTopic = "rotation";

    public const string ReachAdvice =
        "the gateways must use the name servers of the domain, and reach its controllers on the TCP ports 88 and 389";

    public const string ClockAdvice = "set up NTP on the gateways and the controllers; Kerberos fails at a difference of 5 minutes";

    public static DomainCheck OfLibrary() =>
        GssApi.IsInstalled ? Ok("library", $"{GssApi.Library} is installed") : Problem("library", GssApi.Missing, "do so on every gateway");

    public static DomainCheck Ok(string topic, string text) => new(topic, CheckResult.Ok, text);

    public static DomainCheck Warning(string topic, string text, string? advice) => new(topic, CheckResult.Warning, text, advice);

    public static DomainCheck Problem(string topic, string text, string? advice) => new(topic, CheckResult.Problem, text, advice);

    public static DomainCheck Of(Controller controller) => Ok(ControllerTopic, $"{controller.Name} answers at {controller.Address}");

    public static DomainCheck OfClock(TimeSpan skew)
    {
        var seconds = (long)skew.Duration().TotalSeconds;
        var text = $"the clock is {seconds} seconds {(skew > TimeSpan.Zero ? "behind" : "ahead of")} the controller's";
        return seconds < 60 ? Ok(ClockTopic, "the clock agrees with the controller's")
            : new(ClockTopic, seconds < 300 ? CheckResult.Warning : CheckResult.Problem, text, ClockAdvice);
    }

    /// <param name="announced">Such as <c>nasgate.local</c>.</param>
    public static DomainCheck? OfAnnounced(string? announced, DomainRecord domain) =>
        announced is null || domain.Sid is null || domain.Names.Contains(announced) ? null : Warning(
            "name", $"Explorer and Finder show {announced}, for which clients get no ticket",
            domain.Keys?.Current.Password is null
                ? "give the account principals for it, and import its keys again"
                : $"run: nasgate domain alias add {announced}; or announce another name: nasgate setting set name");

    /// <param name="pool">The value of rIDAvailablePool. Its lower half is the first RID that no controller has got yet.</param>
    public static DomainCheck OfRids(long pool, DomainRecord domain)
    {
        var next = pool & uint.MaxValue;
        var given = $"the domain has given out RIDs below {next}";
        if (domain.Slices is not { } slices)
        {
            return next <= DomainIds.Count ? Ok("ids", $"{given}, and they have ids") : Warning(
                "ids", $"{given}, but only those below {DomainIds.Count} have ids",
                "users with a higher RID cannot log on until all gateways are upgraded; see nasgate status");
        }

        if (slices.Count == DomainRange.SlicesMax)
        {
            return Warning(
                "ids", $"{given}, and all {DomainRange.SlicesMax} further slices are in use",
                "users outside the listed slices cannot log on, and such groups can be named only in the Security tab");
        }

        var moved = slices.Keys.Where(rid => rid < next && slices[rid] != IdRanges.OfSssd(domain.Sid!, rid)).Order().ToList();
        return moved.Count == 0 ? Ok("ids", $"{given}, and they get ids") : Warning(
            "ids", $"{given}, but the ids that SSSD prefers were taken for the slices from RID {string.Join(", ", moved)}",
            "NFS clients may show these accounts as numbers, and must mount with Kerberos for them");
    }

    public static async Task<DomainCheck> OfNameAsync(string name, CancellationToken cancellation) =>
        await DomainDns.ResolveAsync(name, cancellation) is { Length: > 0 } addresses
            ? Ok("name", $"{name} is {string.Join(", ", addresses.AsEnumerable())} in DNS")
            : Warning("name", $"{name} is not in DNS", "add a record with the address that clients use; see nasgate address list");

    /// <exception cref="OperationException">One of them is a problem.</exception>
    public static void Require(params IEnumerable<DomainCheck> checks)
    {
        if (checks.FirstOrDefault(check => check.Result == CheckResult.Problem) is { } problem)
            throw OperationException.Conflict(problem.Text, problem.Advice);
    }
}
