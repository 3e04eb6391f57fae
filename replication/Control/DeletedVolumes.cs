using System.Text.Json.Serialization;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Control;

/// <summary>A volume that was deleted, and what is left to do for that.</summary>
public sealed record DeletedVolume
{
    public required string Name { get; init; }

    /// <summary>Its last control record.</summary>
    public required VolumeRecord Record { get; init; }

    /// <summary>The id by which clients know it; null while no gateway that had rows of it has said so.</summary>
    public Guid? ClientsId { get; init; }

    /// <summary>Nodes that may have a copy of it.</summary>
    public required IReadOnlyList<string> Left { get; init; }

    /// <summary>Exports and shares may still refer to it.</summary>
    public bool IsNamed { get; init; }

    [JsonIgnore]
    public bool IsFinished => Left.Count == 0 && !IsNamed;
}

/// <summary>
/// The volumes that were deleted, by their ids, under <c>deleted/</c>. Gateways that were offline learn by it that a volume is not to
/// be kept, and nodes that were down are told to delete their copies.
/// </summary>
/// <remarks>
/// Written before the volume's record goes, and without effect as long as that is there: a deletion that is cut off has either not
/// happened, or is finished by the next gateway that reads this.
/// </remarks>
public sealed class DeletedVolumes(IControlPlane control)
{
    /// <summary>The oldest are removed, finished ones first.</summary>
    public const int KeptMax = 100;

    /// <summary>The prefix of all keys; the volume's id follows.</summary>
    public const string Prefix = "deleted/";

    public static string Key(Guid volume) => Prefix + volume.ToString("D");

    /// <summary>The ids that clients have of volumes that were deleted.</summary>
    public static IReadOnlyList<Guid> ClientsIdsIn(ControlView view) =>
        [.. view.Values.Values.Select(value => ControlJson.Read<DeletedVolume>(value.Json)?.ClientsId).OfType<Guid>()];

    /// <summary>Removes a volume's record.</summary>
    /// <returns>Which volume it was; null when there is none of the name.</returns>
    /// <exception cref="ControlPlaneException">It may or may not have been deleted.</exception>
    public async Task<Guid?> DeleteAsync(string volume, CancellationToken cancellation)
    {
        var records = new VolumeRecords(control);
        VersionedRecord? found;
        do
        {
            found = await records.ReadAsync(volume, cancellation);
            if (found is null) return null;

            var deleted = new DeletedVolume { Name = volume, Record = found.Record, Left = NodesOf(found.Record), IsNamed = true };
            await ChangeAsync(found.Record.VolumeId, _ => deleted, cancellation);

            // Now, and not later: the next volume of this name may have its own placement by then.
            var wanted = VolumeKeys.PlacementOf(volume);
            if (await control.ReadAsync(wanted, cancellation) is { } wish) await control.DeleteAsync(wanted, wish.Version, cancellation);
        }
        while (!await control.DeleteAsync(VolumeRecords.Key(volume), found.Version, cancellation));

        await PruneAsync(cancellation);
        return found.Record.VolumeId;
    }

    /// <summary>The newest is last.</summary>
    public async Task<IReadOnlyList<DeletedVolume>> ListAsync(CancellationToken cancellation)
    {
        var all = await ReadAllAsync(cancellation);
        if (all.Count == 0) return [];

        // Read after the others, because a record that is gone by now existed when they were read.
        var records = await control.ListAsync(VolumeRecords.Prefix, cancellation);
        return [.. all.Select(one => one.Deleted).Where(one => !VolumeRecords.IsThere(records, one.Name, one.Record.VolumeId))];
    }

    /// <summary>Every node may have a copy again: a gateway that did not know yet had links to them.</summary>
    public Task NotifyAllAsync(Guid volume, CancellationToken cancellation) =>
        ChangeAsync(volume, known => known is null ? null : known with { Left = NodesOf(known.Record) }, cancellation);

    /// <inheritdoc cref="DeletedVolume.ClientsId"/>
    public Task NoteClientsIdAsync(Guid volume, Guid id, CancellationToken cancellation) => ChangeAsync(
        volume, known => known is null || known.ClientsId == id ? null : known with { ClientsId = id }, cancellation);

    /// <summary>The node has no copy any more.</summary>
    public Task NoteNotifiedAsync(Guid volume, string node, CancellationToken cancellation) => ChangeAsync(
        volume, known => known is null ? null : known with { Left = [.. known.Left.Where(other => other != node)] }, cancellation);

    /// <summary>No export or share refers to it any longer.</summary>
    public Task NoteUnnamedAsync(Guid volume, CancellationToken cancellation) =>
        ChangeAsync(volume, known => known is null ? null : known with { IsNamed = false }, cancellation);

    private static IReadOnlyList<string> NodesOf(VolumeRecord record) => [.. record.AllNodes()];

    private async Task ChangeAsync(Guid volume, Func<DeletedVolume?, DeletedVolume?> change, CancellationToken cancellation)
    {
        while (true)
        {
            var before = await control.ReadAsync(Key(volume), cancellation);
            if (change(before is null ? null : ControlJson.Read<DeletedVolume>(before.Json)) is not { } next) return;
            var json = ControlJson.Write(next);
            if (await control.CompareAndSetAsync(Key(volume), before?.Version ?? 0, json, cancellation) is not null) return;
        }
    }

    private async Task PruneAsync(CancellationToken cancellation)
    {
        var all = await ReadAllAsync(cancellation);
        var tooMany = all.OrderBy(found => !found.Deleted.IsFinished).Take(Math.Max(0, all.Count - KeptMax));
        foreach (var (key, version, _) in tooMany) await control.DeleteAsync(key, version, cancellation);
    }

    private async Task<List<(string Key, long Version, DeletedVolume Deleted)>> ReadAllAsync(CancellationToken cancellation)
    {
        var found = new List<(string Key, long Version, DeletedVolume Deleted)>();
        foreach (var (key, value) in (await control.ListAsync(Prefix, cancellation)).Values.OrderBy(one => one.Value.Version))
        {
            if (ControlJson.Read<DeletedVolume>(value.Json) is { } deleted) found.Add((key, value.Version, deleted));
        }

        return found;
    }
}
