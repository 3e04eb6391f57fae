using System.Text.Json;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Control;

/// <summary>The control records of volumes, by name.</summary>
public sealed class VolumeRecords(IControlPlane control)
{
    /// <summary>The prefix of the keys of all records; the volume's name follows.</summary>
    public const string Prefix = "volumes/";

    private static readonly JsonSerializerOptions Readable =
        new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>The record as JSON, for the first entry of an epoch.</summary>
    public static byte[] ToUtf8(VolumeRecord record) => JsonSerializer.SerializeToUtf8Bytes(record, Readable);

    /// <summary>The record and its version; null when there is no such volume.</summary>
    /// <exception cref="ControlPlaneException">The control plane does not answer, or its value is not a valid record.</exception>
    public async ValueTask<VersionedRecord?> ReadAsync(string volume, CancellationToken cancellation)
    {
        var value = await control.ReadAsync(Key(volume), cancellation);
        if (value is null) return null;
        return new VersionedRecord(value.Version, Read(volume, value));
    }

    /// <summary>The ids of all volumes.</summary>
    /// <exception cref="ControlPlaneException">The control plane does not answer, or its value is not a valid record.</exception>
    public async ValueTask<IReadOnlySet<Guid>> ListIdsAsync(CancellationToken cancellation)
    {
        var view = await control.ListAsync(Prefix, cancellation);
        return view.Values.Select(value => Read(value.Key[Prefix.Length..], value.Value).VolumeId).ToHashSet();
    }

    /// <summary>Writes the record if its version is still the expected one (0: none); null when it is not.</summary>
    public async ValueTask<VersionedRecord?> CompareAndSetAsync(
        string volume, long expectedVersion, VolumeRecord record, CancellationToken cancellation)
    {
        var json = JsonSerializer.Serialize(record, Readable);
        var value = await control.CompareAndSetAsync(Key(volume), expectedVersion, json, cancellation);
        return value is null ? null : new VersionedRecord(value.Version, record);
    }

    /// <summary>
    /// Whether a view of the records has this volume, and not another one of its name. One that cannot be read counts: that is
    /// a typing error.
    /// </summary>
    public static bool IsThere(ControlView records, string volume, Guid id)
    {
        if (!records.Values.TryGetValue(Key(volume), out var value)) return false;
        try
        {
            return Read(volume, value).VolumeId == id;
        }
        catch (ControlPlaneException)
        {
            return true;
        }
    }

    internal static string Key(string volume) => Prefix + volume;

    /// <exception cref="ControlPlaneException">The value is not a valid record.</exception>
    public static VolumeRecord Read(string volume, ControlValue value)
    {
        try
        {
            return JsonSerializer.Deserialize<VolumeRecord>(value.Json, Readable)
                ?? throw new ControlPlaneException($"The record of volume {volume} is empty.");
        }
        catch (JsonException error)
        {
            throw new ControlPlaneException($"The record of volume {volume} cannot be read: {error.Message}", error);
        }
    }
}

public sealed record VersionedRecord(long Version, VolumeRecord Record);
