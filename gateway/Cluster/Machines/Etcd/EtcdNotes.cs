using System.Collections.ObjectModel;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The keys that are about one etcd, not about the cluster that it stores.</summary>
/// <param name="Founding">Null until it has been filled.</param>
/// <param name="Successor">Set if another etcd has replaced this one.</param>
/// <param name="Waiting">The running machines that wait for the place of the learner.</param>
internal sealed record EtcdNotes(EtcdOrigin? Founding, EtcdMemory? Successor, IReadOnlyList<string> Waiting)
{
    public const string FoundingKey = "founding";
    public const string SuccessorKey = "successor";

    /// <summary>Followed by the name of a machine: a presence.</summary>
    public const string WaitingPrefix = "waiting/";

    private const string BellKey = "bell";
    private const string OfferKey = "offer";

    /// <summary>Followed by the name of a machine.</summary>
    private const string FaultPrefix = "fault/";

    /// <summary>By machine, why its member does not work. Each machine writes its own.</summary>
    public IReadOnlyDictionary<string, string> Faults { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    public EtcdOffer? Offer { get; init; }

    public long Generation => Founding?.Generation ?? 0;

    /// <summary>Changes a key that all machines watch. etcd has no watch for its members or its leader.</summary>
    public static async Task RingAsync(IControlPlane notes, CancellationToken cancellation) =>
        await notes.CompareAndSetAsync(BellKey, (await notes.ReadAsync(BellKey, cancellation))?.Version ?? 0, "{}", cancellation);

    public static StoredRecord<EtcdFault> FaultOf(IControlPlane notes, string machine) =>
        new(notes, FaultPrefix + machine, EtcdJson.Default.EtcdFault);

    public static StoredRecord<EtcdOffer> OfferIn(IControlPlane notes) => new(notes, OfferKey, EtcdJson.Default.EtcdOffer);

    public static async Task<EtcdNotes> ReadAsync(IControlPlane notes, CancellationToken cancellation) =>
        Of(await notes.ListAsync("", cancellation));

    /// <exception cref="StartException">A value cannot be read.</exception>
    public static EtcdNotes Of(ControlView view)
    {
        var values = view.Values;
        return new EtcdNotes(
            values.TryGetValue(FoundingKey, out var founding) ? ClusterJson.Read(FoundingKey, founding, EtcdJson.Default.EtcdOrigin) : null,
            values.TryGetValue(SuccessorKey, out var next) ? ClusterJson.Read(SuccessorKey, next, EtcdJson.Default.EtcdMemory) : null,
            [.. values.Keys.Where(key => key.StartsWith(WaitingPrefix, StringComparison.Ordinal))
                .Select(key => key[WaitingPrefix.Length..])])
        {
            Offer = values.TryGetValue(OfferKey, out var offer) ? ClusterJson.Read(OfferKey, offer, EtcdJson.Default.EtcdOffer) : null,
            Faults = values.Where(entry => entry.Key.StartsWith(FaultPrefix, StringComparison.Ordinal)).ToDictionary(
                entry => entry.Key[FaultPrefix.Length..],
                entry => ClusterJson.Read(entry.Key, entry.Value, EtcdJson.Default.EtcdFault).Cause),
        };
    }
}
