namespace Gateway.Identity.Users.Domains;

/// <summary>The keys of one password, or of one imported file. Keytab and password are sealed.</summary>
/// <param name="Since">When they became pending, current or retired.</param>
/// <param name="Password">Null for imported and for retired keys.</param>
internal sealed record KeySet(byte[] Keytab, DateTimeOffset Since, byte[]? Password = null);

/// <summary>The keys of the cluster's account, in the stages of a rotation.</summary>
internal sealed record DomainKeys(KeySet Current)
{
    /// <summary>Far more than run at once. Pods have new names at each start.</summary>
    public const int KnownByMax = 1000;

    /// <summary>The domain may or may not have these yet. They are never discarded, only made current.</summary>
    public KeySet? Pending { get; init; }

    /// <summary>The gateways that accept the pending keys.</summary>
    public IReadOnlyList<string> KnownBy { get => field ?? []; init; }

    /// <summary>For tickets that were issued earlier. The newest come first.</summary>
    public IReadOnlyList<KeySet> Retired { get => field ?? []; init; }

    /// <summary>The likeliest first.</summary>
    public IReadOnlyList<KeySet> ListSets() => Pending is null ? [Current, .. Retired] : [Current, Pending, .. Retired];
}
