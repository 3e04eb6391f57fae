using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>Lets a volume continue whose rows cannot be rebuilt only because of a wrong hash (quorum-protocol.md §10.3).</summary>
internal static class HashAcceptance
{
    /// <summary>Returns the plan with a record that accepts the hashes so far, and with a warning; or unchanged if none is wrong.</summary>
    public static async Task<PlannedVolume> AddAsync(PlannedVolume volume, CancellationToken cancellation)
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
