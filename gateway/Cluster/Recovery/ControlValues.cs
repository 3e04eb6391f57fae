using System.Text.Json.Nodes;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Recovery;

/// <summary>The persistent values of a control plane, or of a copy of one.</summary>
internal sealed class ControlValues
{
    private readonly SortedDictionary<string, JsonNode> _values = new(StringComparer.Ordinal);

    public ControlValues(IEnumerable<KeyValuePair<string, JsonNode>> values)
    {
        foreach (var (key, value) in values) _values[key] = value;
    }

    public static ControlValues None { get; } = new([]);

    public IReadOnlyDictionary<string, JsonNode> All => _values;

    /// <summary>The records of the volumes, by name.</summary>
    /// <exception cref="ControlPlaneException">One of them cannot be read.</exception>
    public IReadOnlyDictionary<string, VolumeRecord> Volumes => field ??= _values.Where(value => IsVolume(value.Key)).ToDictionary(
        value => value.Key[VolumeRecords.Prefix.Length..],
        value => VolumeRecords.Read(value.Key[VolumeRecords.Prefix.Length..], Find(value.Key)!));

    /// <summary>Null if the values do not say.</summary>
    public Guid? Cluster =>
        Guid.TryParse((_values.GetValueOrDefault(ClusterRecord.Key) as JsonObject)?["cluster"]?.ToString(), out var id) ? id : null;

    /// <summary>These are the values that a machine left in its file when it moved them to etcd.</summary>
    public bool HasMoved =>
        (_values.GetValueOrDefault(ClusterRecord.Key) as JsonObject)?["format"]?.ToString() == $"{ClusterRecord.FormatMoved}";

    /// <exception cref="StartException">A value is not JSON.</exception>
    public static ControlValues Of(ControlView view) => new(ClusterDocument.Of(Guid.Empty, view).Values);

    public static bool IsVolume(string key) => key.StartsWith(VolumeRecords.Prefix, StringComparison.Ordinal);

    public ControlValue? Find(string key) => _values.TryGetValue(key, out var value) ? new ControlValue(0, value.ToJsonString()) : null;

    public string? NameOf(Guid volume) => Volumes.FirstOrDefault(known => known.Value.VolumeId == volume).Key;

    public VolumeRecord? RecordOf(Guid volume) => Volumes.Values.FirstOrDefault(known => known.VolumeId == volume);

    /// <summary>A deletion has no effect while the record exists.</summary>
    public bool HasDeleted(Guid volume) => _values.ContainsKey(DeletedVolumes.Key(volume)) && RecordOf(volume) is null;

    /// <summary>True if these values know of a volume, or of a change of its members, that the others have missed.</summary>
    public bool IsAheadOf(ControlValues other)
    {
        var deletions = other._values.Keys.Count(key => key.StartsWith(DeletedVolumes.Prefix, StringComparison.Ordinal));
        return Volumes.Values.Any(own => other.RecordOf(own.VolumeId) is { } known
            ? known.ConfigGeneration < own.ConfigGeneration
            : deletions < DeletedVolumes.KeptMax && !other.HasDeleted(own.VolumeId));
    }

    public ControlValues Where(Func<string, bool> keeps) => new(_values.Where(value => keeps(value.Key)));

    /// <summary>These values, with those of the others added or put in their place.</summary>
    public ControlValues With(ControlValues others) => new(_values.Concat(others._values));

    public ControlValues With(string key, string json) => new(_values.Append(new(key, ClusterDocument.ParseValue(key, json))));

    public JsonObject ToJson() => new(_values.Select(value => KeyValuePair.Create(value.Key, (JsonNode?)value.Value.DeepClone())));
}
