namespace Gateway.Network.Addresses;

/// <summary>What a gateway publishes about its load.</summary>
/// <param name="Volumes">The volumes that it owns.</param>
/// <param name="Accepts">The volumes that it could take over now.</param>
internal sealed record GatewayLoad(string Gateway, IReadOnlyList<VolumeLoad> Volumes, IReadOnlyList<string> Accepts);

/// <param name="BytesPerSecond">As <see cref="LoadMeter"/> measures it; null until it has measured for long enough.</param>
/// <param name="IsMovable">It has an address of its own, no volume follows it, and it has no preferred gateway.</param>
internal sealed record VolumeLoad(string Volume, long? BytesPerSecond, bool IsMovable);

internal sealed record BalanceMove(string Volume, string From, string To);

/// <summary>Everything on which the choice of a move is based.</summary>
internal sealed record BalanceView
{
    public required DateTimeOffset Now { get; init; }

    /// <summary>When any gateway last began a move; null for never.</summary>
    public DateTimeOffset? LastMove { get; init; }

    public required IReadOnlyList<GatewayLoad> Gateways { get; init; }

    /// <summary>All volumes, with their present owners; null for one without.</summary>
    public required IReadOnlyDictionary<string, string?> Owners { get; init; }

    /// <summary>The gateways whose machines are in maintenance, or are being removed.</summary>
    public IReadOnlyCollection<string> Closed { get; init; } = [];
}

/// <summary>
/// Chooses the move that spreads the load of volumes best over the gateways (ADR 38). The rule has no state, so all gateways with the
/// same view choose the same move.
/// </summary>
internal static class BalanceRule
{
    /// <summary>The least time between two moves in the cluster. Clients pause during each.</summary>
    public static readonly TimeSpan MoveInterval = TimeSpan.FromHours(1);

    /// <summary>A smaller relief of a gateway is not worth a pause.</summary>
    public const long ReliefBytesPerSecondMin = 5 << 20;

    /// <summary>The hysteresis: the relief must be this share of the gateway's load, so a move back needs a real change of load.</summary>
    private const double ReliefShareMin = 0.25;

    /// <summary>Null if nothing should move now.</summary>
    public static BalanceMove? Choose(BalanceView view)
    {
        // A time far in the future comes from a wrong clock, and must not stop moves until then.
        if (view.LastMove is { } last && (view.Now - last).Duration() < MoveInterval) return null;
        if (!IsSettled(view)) return null;

        var moves =
            from source in view.Gateways
            from volume in source.Volumes
            where volume.IsMovable
            from target in view.Gateways
            where target.Accepts.Contains(volume.Volume) && !view.Closed.Contains(target.Gateway)
            let load = volume.BytesPerSecond!.Value
            let relief = LoadOf(source) - Math.Max(LoadOf(source) - load, LoadOf(target) + load)
            where relief >= ReliefBytesPerSecondMin && relief >= ReliefShareMin * LoadOf(source)
            orderby LoadOf(source) descending, relief descending, LoadOf(target)
            select new BalanceMove(volume.Volume, source.Gateway, target.Gateway);
        return moves.FirstOrDefault();
    }

    private static long LoadOf(GatewayLoad gateway) => gateway.Volumes.Sum(volume => volume.BytesPerSecond!.Value);

    // After a failover or a move, the published loads describe the cluster as it was.
    private static bool IsSettled(BalanceView view)
    {
        var published = view.Gateways.SelectMany(gateway => gateway.Volumes, (gateway, volume) => (gateway.Gateway, Load: volume)).ToList();
        return published.Count == view.Owners.Count && published.TrueForAll(
            one => one.Load.BytesPerSecond is not null && view.Owners.GetValueOrDefault(one.Load.Volume) == one.Gateway);
    }
}
