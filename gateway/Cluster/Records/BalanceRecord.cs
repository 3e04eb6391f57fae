using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Key <c>balance</c>: whether volumes are moved by load, and when that last happened.</summary>
internal sealed record BalanceRecord
{
    public const string Key = "balance";

    public bool On { get; init; } = true;

    /// <summary>Written before the move, so that no other gateway makes one too.</summary>
    public DateTimeOffset? LastMove { get; init; }

    /// <param name="value">Null if the key is absent.</param>
    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public static BalanceRecord Read(ControlValue? value, string source = ClusterJson.ControlPlane) =>
        value is null ? new BalanceRecord() : ClusterJson.Read(Key, value, ClusterJson.TypeWithDefaults<BalanceRecord>(), source);

    /// <summary>Replaces the value. False if it was changed since it was read.</summary>
    /// <exception cref="ControlPlaneException">It is unknown whether the value was replaced.</exception>
    public async Task<bool> TryReplaceAsync(IControlPlane control, ControlValue? read, CancellationToken cancellation)
    {
        var json = ClusterJson.Write(this, ClusterJson.TypeWithDefaults<BalanceRecord>());
        return await control.CompareAndSetAsync(Key, read?.Version ?? 0, json, cancellation) is not null;
    }
}
