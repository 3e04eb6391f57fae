namespace Gateway.Nfs.V4;

/// <summary>The settings of NFS version 4, which are alike at all gateways.</summary>
internal sealed record Nfs4Options
{
    /// <summary>What clients are told. It is short, because an idle client finds a new owner only when it renews its lease.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(15);

    public bool IsOn { get; init; }

    /// <summary>A client that is silent for longer loses its locks and opens when somebody needs them. At least the lease.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(90);
}
