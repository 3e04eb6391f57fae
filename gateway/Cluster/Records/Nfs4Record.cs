using Gateway.Nfs.V4;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Key <c>nfs4</c>: whether the gateways serve NFS version 4, and how.</summary>
internal sealed record Nfs4Record
{
    public const string Key = "nfs4";

    /// <summary>An older gateway ignores the rows of version 4, and so would not honor what an open denies.</summary>
    public static readonly FormatNeed Need = new("NFS version 4", 10);

    public bool On { get; init; }

    /// <summary><see cref="Nfs4Options.SilenceMax"/>.</summary>
    public long SilenceSeconds { get; init; } = (long)new Nfs4Options().SilenceMax.TotalSeconds;

    /// <param name="value">Null if the key is absent.</param>
    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public static Nfs4Record Read(ControlValue? value, string source = ClusterJson.ControlPlane)
    {
        var record = value is null ? new() : ClusterJson.Read(Key, value, ClusterJson.TypeWithDefaults<Nfs4Record>(), source);
        return FindMistake(record.SilenceSeconds) is { } mistake ? throw new StartException($"{Key} in {source}: {mistake}") : record;
    }

    /// <summary>Null for a valid silence. A client within its lease must keep its locks, and after a day none does.</summary>
    public static string? FindMistake(long silenceSeconds) =>
        silenceSeconds < Nfs4Options.Lease.TotalSeconds || silenceSeconds > TimeSpan.SecondsPerDay
            ? $"the silence must be from {(int)Nfs4Options.Lease.TotalSeconds} seconds to a day"
            : null;

    public Nfs4Options ToOptions() => new() { IsOn = On, SilenceMax = TimeSpan.FromSeconds(SilenceSeconds) };
}
