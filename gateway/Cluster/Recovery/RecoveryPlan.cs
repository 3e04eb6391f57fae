using Gateway.Replication.Control;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>What <c>nasgate recover</c> will do: the result of comparing the control plane with the nodes.</summary>
/// <param name="Present">The values of the control plane, without <paramref name="Placeholders"/>.</param>
/// <param name="Placeholders">
/// The names of volumes that never had an owner, and were not asked for. A gateway that starts without records creates one, before it finds
/// that the nodes have other volumes.
/// </param>
/// <param name="Restored">The copy of the records that replaces the values of the control plane; null if those stay.</param>
internal sealed record RecoveryPlan(
    RecoveryRequest Request, ControlValues Present, IReadOnlyList<string> Placeholders, IReadOnlyList<PlannedVolume> Volumes,
    SavedRecords? Restored)
{
    /// <summary>The volumes whose records are written.</summary>
    public IEnumerable<PlannedVolume> Changes => Volumes.Where(volume => volume.Action is RecoveryAction.Rebuild or RecoveryAction.Force);

    public IEnumerable<PlannedVolume> Forced => Volumes.Where(volume => volume.Action == RecoveryAction.Force);

    /// <summary>The volumes whose exports and shares are unknown. They come back without any.</summary>
    public IReadOnlyList<string> Closed =>
    [
        .. Changes.Where(volume => (Present.NameOf(volume.Found.Id) ?? Restored?.Values.NameOf(volume.Found.Id)) != volume.Name)
            .Select(volume => volume.Name),
    ];

    /// <summary>The volumes that records name, but of which no copy was found.</summary>
    public IReadOnlyList<string> Missing =>
    [
        .. Present.Volumes.Concat((Restored?.Values ?? ControlValues.None).Volumes)
            .Where(known => known.Value.Epoch > 0 && Volumes.All(volume => volume.Found.Id != known.Value.VolumeId))
            .Where(known => !Present.HasDeleted(known.Value.VolumeId)).Select(known => known.Key).Distinct(),
    ];

    /// <exception cref="ControlPlaneException">The record of a volume cannot be read.</exception>
    /// <exception cref="Settings.SettingException">The request does not fit the volumes.</exception>
    public static async Task<RecoveryPlan> MakeAsync(
        ControlValues control, IReadOnlyList<FoundVolume> found, RecoveryRequest request, CancellationToken cancellation)
    {
        var placeholders = control.Volumes.Where(known => known.Value is { Epoch: 0, IsAskedFor: false })
            .Where(known => found.All(volume => volume.Id != known.Value.VolumeId)).Select(known => known.Key).ToList();
        var present = control.Where(key => !placeholders.Exists(name => key == VolumeRecords.Prefix + name));
        var saved = found.Select(volume => volume.Saved).OfType<SavedRecords>().OrderByDescending(records => records.SavedAt).ToList();
        var live = found.Where(volume => !IsDeleted(volume.Id, present, saved.FirstOrDefault())).ToList();
        var names = VolumeNames.Choose(live, present, saved, request);

        var volumes = new List<PlannedVolume>();
        foreach (var volume in live.OrderBy(volume => names[volume.Id], StringComparer.Ordinal))
        {
            var newest = saved.Select(records => records.Values).Prepend(present).Select(values => values.RecordOf(volume.Id))
                .Append(volume.Scan.Record).MaxBy(record => record?.ConfigGeneration ?? 0);

            // A gateway with an outdated record goes on claiming epochs, although the nodes refuse them.
            var known = present.RecordOf(volume.Id);
            if (known?.Epoch > newest?.Epoch) newest = newest! with { Epoch = known!.Epoch };
            var decision = new VolumeDecision(names[volume.Id], volume, known, newest);
            volumes.Add(await AcceptWrongHashesAsync(await decision.RunAsync(request, cancellation), cancellation));
        }

        return new RecoveryPlan(request, present, placeholders, volumes, ChooseRestored(present, volumes));
    }

    private static bool IsDeleted(Guid volume, ControlValues present, SavedRecords? newest) =>
        present.RecordOf(volume) is null && (present.HasDeleted(volume) || newest?.Values.HasDeleted(volume) == true);

    // The copy in a refused volume may be that of one node that has been offline for long. The control plane is replaced only if it has
    // provably missed something, because it may also be newer than every copy.
    private static SavedRecords? ChooseRestored(ControlValues present, List<PlannedVolume> volumes)
    {
        var usable = volumes.Where(volume => volume.Action != RecoveryAction.Refuse).Select(volume => volume.Found).ToList();
        var newest = usable.Select(volume => volume.Saved).OfType<SavedRecords>().MaxBy(records => records.SavedAt);
        var hasMissed = usable.Exists(volume =>
            present.RecordOf(volume.Id) is not { } known || known.Epoch < volume.Epoch || known.ConfigGeneration < volume.Generation);
        return newest is not null && (hasMissed || newest.Values.IsAheadOf(present)) ? newest : null;
    }

    /// <summary>Lets a volume continue whose rows cannot be rebuilt only because of a wrong hash (quorum-protocol.md §10.3).</summary>
    /// <returns>The plan with a record that accepts the hashes so far, and with a warning; or unchanged if none is wrong.</returns>
    private static async Task<PlannedVolume> AcceptWrongHashesAsync(PlannedVolume volume, CancellationToken cancellation)
    {
        if (volume.Record is not { } record) return volume;

        var copies = volume.Survivors.Count > 0 ? volume.Survivors : volume.Found.Copies;
        var scan = volume.Found.Scan;
        if (!copies.Contains(scan.Copy)) scan = await JournalScan.RunAsync(copies[0], copies, cancellation);
        var wrongAt = await WrongHashes.FindAsync(scan, copies, cancellation);
        if (wrongAt <= record.HashesAcceptedThrough) return volume;

        var warning = $"Its rows at entry {wrongAt} do not match their hash, because a gateway had damaged rows. They are accepted as they "
            + "are, so a name, an attribute or a small file may differ from what was written. The next owner writes new checkpoints.";
        return volume with
        {
            Action = volume.Action == RecoveryAction.Keep ? RecoveryAction.Rebuild : volume.Action,
            Record = record with { HashesAcceptedThrough = copies.Max(copy => copy.Head.Last.Index) },
            LastChange = volume.LastChange ?? scan.LastChange,
            Warnings = [.. volume.Warnings, warning],
        };
    }
}
