using Gateway.Replication.Control;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Standby;

/// <summary>What <see cref="VolumeNews"/> has read from the control plane at one moment. Immutable.</summary>
internal sealed record VolumeFacts(
    VolumeRecord Record, ControlView Placements, IReadOnlyDictionary<string, OwnerPresence> Owners, IReadOnlyList<StandbyPresence> Standbys)
{
    public static VolumeFacts Of(VolumeRecord record) =>
        new(record, new ControlView(new Dictionary<string, ControlValue>()), new Dictionary<string, OwnerPresence>(), []);

    public (string Gateway, long Version)? PreferenceOf(string volume) =>
        Placements.Values.GetValueOrDefault(VolumeKeys.PlacementOf(volume)) is { } value
        && ControlJson.Read<Placement>(value.Json) is { } wanted
            ? (wanted.Gateway, value.Version)
            : null;

    public VolumeFacts WithRecord(string volume, ControlView view) =>
        view.Values.TryGetValue(VolumeRecords.Key(volume), out var value)
        && ControlJson.Read<VolumeRecord>(value.Json) is { } record && record.IsOfSameVolume(Record)
            ? this with { Record = record }
            : this;

    public VolumeFacts WithAlive(string volume, ControlView view)
    {
        var standbys = new List<StandbyPresence>();
        var owners = new Dictionary<string, OwnerPresence>(StringComparer.Ordinal);
        foreach (var (key, value) in view.Values)
        {
            if (VolumeKeys.IsOwner(key) && ControlJson.Read<OwnerPresence>(value.Json) is { } serving)
            {
                owners[key[VolumeKeys.Owners.Length..]] = serving;
            }
            else if (key.StartsWith(VolumeKeys.StandbysOf(volume), StringComparison.Ordinal)
                && ControlJson.Read<StandbyPresence>(value.Json) is { } standby)
            {
                standbys.Add(standby);
            }
        }

        return this with { Owners = owners, Standbys = standbys };
    }
}
