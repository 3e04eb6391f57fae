using Gateway.Administration.Operations.Grants;
using Gateway.Administration.Operations.History;
using Gateway.Cluster.Backups;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Hosting.Monitoring;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Backups;

/// <summary>Restores files from a backup into a volume that this gateway serves (ADR 71).</summary>
internal sealed class BackupRetrieval(GatewayParts gateway, BackupOperations backups, PermissionOperations permissions)
{
    /// <summary>An older gateway would finish the job from the history.</summary>
    private static readonly FormatNeed Need = new("a restore from a backup", 11);

    /// <param name="order">Without a time.</param>
    /// <param name="changed">Called if any file was changed, even if the restore then failed.</param>
    public async Task<Retrieval> RunAsync(
        string volume, string name, Retrieve asked, RestoreOrder order, Action<Retrieval> changed, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var entry = await backups.FindAsync(name, cancellation);
        var shortId = ReadPoint(asked);
        if (!order.IsDryRun) await gateway.Formats.RequireAsync(Need, cancellation);
        var (warnings, records) = (new List<string>(), new VolumeRecords(gateway.Control));
        var own = (await records.ReadAsync(volume, cancellation))?.Record.VolumeId;
        await using var point = await gateway.Backups.Points.OpenAsync(volume, entry.Id, FindAsync, cancellation);

        // The check does not wait for the turn of the restore, and holds up no other.
        var growth = new RestoreGrowth(tree.Store, gateway.Time);
        var planned = await tree.History!.Restore.RunAsync(order with { Backup = point, Growth = growth, IsDryRun = true }, cancellation);
        RequirePossible(planned, order, growth, tree);
        var risks = FindRisks(planned, order, point, point.Origin.Volume == own, tree).ToList();
        var found = new Retrieval(planned, point.Origin.Point.ToShortString(), warnings, risks);
        if (order.IsDryRun) return found;
        if (found.Risks is [_, ..] && !asked.AcceptRisks)
        {
            var reasons = string.Join(' ', risks).TrimEnd('.');
            throw OperationException.Conflict($"nothing was changed. {reasons}", "--dry-run shows more, and --yes goes on");
        }

        await gateway.Formats.RaiseAsync(gateway.Control, Need, cancellation);
        var done = await tree.History.Restore.RunAsync(order with { Backup = point }, cancellation);
        if (done.Undo != 0) changed(found with { Result = done });
        return done.Status == FileStatus.Ok ? found with { Result = done }
            : done.Undo == 0 ? throw Explain(done, order)
            : throw new OperationException(FileErrors.CodeOf(done.Status), InterruptedRestores.DescribeEnd(done));

        async Task<FoundPoint> FindAsync(Backup backup)
        {
            var choice = new PointChoice(asked.At, asked.FromVolume ?? volume) { Time = gateway.Time };
            if (shortId is not null) choice = await choice.NameAsync(backup, shortId, cancellation);
            var (volumes, living) = (await choice.ListAsync(backup, cancellation), await records.ListIdsAsync(cancellation));

            // The owner of another volume would not know of the restore, and could delete the point meanwhile.
            volumes.RemoveAll(one => asked.FromVolume is null ? one.Backup.Volume != own : living.Contains(one.Backup.Volume));
            if (volumes.Count == 0) throw ExplainVolume(asked, volume);
            var (search, chosen) = await choice.FindAsync(volumes, cancellation);
            warnings.AddRange(PointChoice.WarnOf(search, chosen.Point));
            return chosen;
        }
    }

    private static string? ReadPoint(Retrieve asked)
    {
        if (asked is { Point: not null, At: not null }) throw OperationException.Invalid("give --at or --point, not both");
        try
        {
            return asked.Point is null ? null : PointChoice.ReadId(asked.Point);
        }
        catch (SettingException error)
        {
            throw OperationException.Invalid(error.Message);
        }
    }

    private static OperationException Explain(RestoreResult done, RestoreOrder order) => done.Status == FileStatus.NoEntry
        ? new OperationException(
            ErrorCode.NotFound, $"the backup has no {done.Missing} as of {PointInTimeText.Format(done.Second)}",
            "for a deleted file, give --at a time before. Paths are case-sensitive, and start at the root of the volume")
        : new OperationException(FileErrors.CodeOf(done.Status), done.Problem ?? RestoreOperations.Describe(done, order));

    private static OperationException ExplainVolume(Retrieve asked, string volume) => asked.FromVolume is { } other
        ? OperationException.Conflict($"volume {other} still exists", "restore its files into it, with --volume instead of --from-volume")
        : new OperationException(
            ErrorCode.NotFound, $"the backup has only a deleted volume {volume}", $"to restore its files, add --from-volume {volume}");

    private static string Mebibytes(Int128 bytes) => FormattableString.Invariant($"{(bytes + (1 << 20) - 1) >> 20:N0} MiB");

    private static void RequirePossible(RestoreResult planned, RestoreOrder order, RestoreGrowth growth, FileTree tree)
    {
        if (planned.Status == FileStatus.QuotaExceeded && growth.FindExceeded() is var (account, bytes, files))
        {
            var holder = account.Kind switch
            {
                QuotaKind.Directory => tree.Paths.TextOf(account.Number),
                QuotaKind.User => $"the user with uid {account.Number}",
                _ => $"the group with gid {account.Number}",
            };
            throw new OperationException(
                ErrorCode.NoSpace, $"the restore would add {Mebibytes(bytes)} and {files} files, which exceeds the quota of {holder}",
                "raise that quota, or delete files");
        }

        if (planned.Status != FileStatus.Ok) throw Explain(planned, order);
        if (tree.Store.ShownSpace.AvailableBytes is var free && planned.Changes.ContentBytes > free)
        {
            throw new OperationException(
                ErrorCode.NoSpace,
                $"the restore needs {Mebibytes(planned.Changes.ContentBytes)}, and the volume has {Mebibytes(free)} free",
                "files that it replaces free no space before it ends. Delete those first, restore a smaller folder, or add a disk");
        }
    }

    private IEnumerable<string> FindRisks(RestoreResult planned, RestoreOrder order, OpenedPoint point, bool isOwn, FileTree tree)
    {
        var changes = planned.Changes;
        if (permissions.NameAffected(changes).Gainers is [_, ..] gainers)
            yield return $"The permissions of that time give more access to {string.Join(", ", gainers)}.";
        if (RestoreLookup.FindLostGuard(point, order, isOwn) is { } guard)
            yield return $"The permissions of {guard} protected these files, and do not at the new place.";
        if (changes.ServedPaths is [var served, ..]) yield return $"{served} is removed, and a share or export needs it.";
        if (changes.CountOf(RestoreChange.Changed) + changes.CountOf(RestoreChange.Removed) is > 0 and var lost && !tree.History!.IsKept)
            yield return $"The volume has no history, so what is changed or removed is lost for good ({lost} in all).";
    }
}

/// <summary>A request to restore a path from a backup.</summary>
/// <param name="Path">A file or directory in the backup, from the root of the volume; / for all.</param>
/// <param name="At">The last point up to this time, instead of the latest.</param>
/// <param name="Point">The point with this id, instead of the latest.</param>
/// <param name="To">Restore to this new path instead of in place.</param>
/// <param name="FromVolume">The name of a deleted volume in the backup, or the beginning of its id.</param>
/// <param name="AcceptRisks">Restore also if the preview lists risks.</param>
internal sealed record Retrieve(
    string Path, DateTimeOffset? At = null, string? Point = null, string? To = null, string? FromVolume = null, bool AcceptRisks = false);

/// <param name="Risks">Why an administrator must confirm it.</param>
internal sealed record Retrieval(RestoreResult Result, string Point, IReadOnlyList<string> Warnings, IReadOnlyList<string> Risks);
