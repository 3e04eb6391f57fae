using Gateway.Settings;

namespace Gateway.Cluster.Recovery;

/// <summary>Gives each volume that was found the name that it had, unless that is unknown or taken.</summary>
internal static class VolumeNames
{
    /// <param name="present">The control plane, without records that never had an owner.</param>
    /// <param name="saved">The copies of the records, the newest first.</param>
    /// <exception cref="SettingException">A name of the request does not fit.</exception>
    public static Dictionary<Guid, string> Choose(
        IReadOnlyList<FoundVolume> volumes, ControlValues present, IReadOnlyList<SavedRecords> saved, RecoveryRequest request)
    {
        var names = present.Volumes.ToDictionary(known => known.Value.VolumeId, known => known.Key);
        foreach (var (id, name) in request.Names)
        {
            if (volumes.Where(volume => RecoveryRequest.IsIdOf(volume.Id, id)).ToList() is not [var only])
                throw new SettingException($"--name: '{id}' is not the beginning of the id of exactly one volume");
            if (names.GetValueOrDefault(only.Id, name) != name)
                throw new SettingException($"--name: volume {id} already has the name {names[only.Id]}");
            if (!names.ContainsKey(only.Id) && !TryGive(only, name)) throw new SettingException($"--name: volume {name} already exists");
        }

        // The newest copy comes first, because a name may have been used again.
        foreach (var records in saved)
        {
            foreach (var volume in volumes) TryGive(volume, records.Values.NameOf(volume.Id));
        }

        // Only the first volume of a cluster is created without being asked for.
        var unnamed = volumes.Where(volume => !names.ContainsKey(volume.Id));
        if (unnamed.Where(volume => volume.Scan.Record is not { IsAskedFor: true }).ToList() is [var first])
            TryGive(first, GatewayOptions.FirstVolume);
        foreach (var volume in volumes) names.TryAdd(volume.Id, $"volume-{volume.ShortId}");
        return names;

        bool TryGive(FoundVolume volume, string? name) =>
            name is not null && VolumeName.Problem(name) is null && !names.ContainsValue(name) && names.TryAdd(volume.Id, name);
    }
}
