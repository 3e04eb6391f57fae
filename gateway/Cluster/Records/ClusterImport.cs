using System.Text.Json.Nodes;
using Gateway.Identity.Users;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>
/// Writes an exported cluster to a control plane. It checks everything before it writes anything. An interrupted import can be
/// repeated: it skips the values that are there already.
/// </summary>
internal static class ClusterImport
{
    /// <param name="cluster">The cluster that the control plane belongs to.</param>
    /// <param name="overwrites">Whether other values may be replaced. The newer record of a volume never is.</param>
    /// <returns>The number of values that were written.</returns>
    /// <exception cref="StartException">Nothing or only a part was written. The message says why.</exception>
    /// <exception cref="ControlPlaneException">The control plane is unreachable. The import can be repeated.</exception>
    public static async Task<int> RunAsync(
        IControlPlane control, Guid cluster, ClusterDocument document, bool overwrites, CancellationToken cancellation)
    {
        if (document.Cluster != cluster)
        {
            throw new StartException(
                $"the file belongs to cluster {document.Cluster}, but the secret to cluster {cluster}: use the matching --secret-file");
        }

        RecordCheck.RequireReadable(document);
        var present = await control.ListAsync("", cancellation);
        RequireNobodyRuns(present);
        var changes = Changes(ImportedDomain.Merge(ImportedIds.Merge(WithFormatOfNfs4(document), present), present), present);
        RequireNothingOlder(changes);
        RequireNothingDeleted(changes, present, document);
        var others = changes.Where(change => change is { Before: not null, Key: not (RetiredIds.Key or ClusterRecord.Key) })
            .Select(change => change.Key).ToArray();
        if (others.Length > 0 && !overwrites)
            throw new StartException($"keys already exist with different values: {string.Join(", ", others)}; --overwrite replaces them");

        // Retired ids only grow. They come first, because an interrupted import may have replaced their users already.
        // The format comes before the values that need it.
        foreach (var change in changes.OrderBy(change => (change.Key != RetiredIds.Key, change.Key != ClusterRecord.Key)))
        {
            var version = change.Before?.Version ?? 0;
            if (await control.CompareAndSetAsync(change.Key, version, change.Json.ToJsonString(), cancellation) is null)
                throw new StartException($"{change.Key} was changed concurrently: check it, then repeat the import");
        }

        return changes.Count(change => document.Values.ContainsKey(change.Key));
    }

    // Only the format keeps an older gateway from starting. The values of a recovery or a restore may have a lower one, or none.
    private static ClusterDocument WithFormatOfNfs4(ClusterDocument document)
    {
        var (values, needed) = (document.Values, Nfs4Record.Need.Format);
        if (!values.TryGetValue(Nfs4Record.Key, out var json) || !Nfs4Record.Read(new(0, json.ToJsonString())).On) return document;
        if ((int?)values.GetValueOrDefault(ClusterRecord.Key)?["format"] >= needed) return document;

        var record = new ClusterRecord { Format = needed, Cluster = document.Cluster };
        var raised = ClusterJson.Write(record, ClusterJson.Default.ClusterRecord);
        return document with { Values = new Dictionary<string, JsonNode>(values) { [ClusterRecord.Key] = JsonNode.Parse(raised)! } };
    }

    private static List<Change> Changes(ClusterDocument document, ControlView present)
    {
        var changes = new List<Change>();
        foreach (var (key, json) in document.Values)
        {
            var before = present.Values.GetValueOrDefault(key);
            if (before is not null && IsKept(key, before, json)) continue;
            if (before is null || !JsonNode.DeepEquals(ClusterDocument.ParseValue(key, before.Json), json))
                changes.Add(new Change(key, before, json));
        }

        return changes;
    }

    // The processes keep their versions current themselves, and the format of the cluster never goes back.
    private static bool IsKept(string key, ControlValue before, JsonNode json) => key == ClusterRecord.Key
        ? ClusterJson.Read(key, before, ClusterJson.Default.ClusterRecord).Format > (int)json["format"]!
        : key.StartsWith(VersionRecord.Prefix, StringComparison.Ordinal);

    private static void RequireNobodyRuns(ControlView present)
    {
        if (present.Values.Keys.FirstOrDefault(ClusterDocument.IsPresence) is { } running)
            throw new StartException($"a gateway is running, or stopped moments ago: {running}");
    }

    // Nodes refuse older members and epochs. So a volume with an older record could not be served afterwards.
    private static void RequireNothingOlder(IEnumerable<Change> changes)
    {
        foreach (var (key, before, json) in changes)
        {
            if (before is null || !key.StartsWith(VolumeRecords.Prefix, StringComparison.Ordinal)) continue;

            var (now, then) = (AgeOf(key, ClusterDocument.ParseValue(key, before.Json)), AgeOf(key, json));
            if (then.Epoch < now.Epoch || then.Generation < now.Generation)
            {
                throw new StartException(
                    $"{key} is at epoch {now.Epoch} and generation {now.Generation}, "
                    + $"but the file has {then.Epoch} and {then.Generation}: "
                    + "the file is older, nothing was changed");
            }
        }
    }

    // The nodes of a deleted volume delete their copies, so its record would refer to no data.
    private static void RequireNothingDeleted(IEnumerable<Change> changes, ControlView present, ClusterDocument document)
    {
        foreach (var (key, _, json) in changes.Where(change => change.Key.StartsWith(VolumeRecords.Prefix, StringComparison.Ordinal)))
        {
            if (!Guid.TryParse(json["volumeId"]?.ToString(), out var id)) continue;

            var deleted = DeletedVolumes.Key(id);
            if (present.Values.ContainsKey(deleted) && !document.Values.ContainsKey(deleted))
                throw new StartException($"{key} belongs to a volume that has since been deleted: the file is older, nothing was changed");
        }
    }

    private static (ulong Epoch, ulong Generation) AgeOf(string key, JsonNode record)
    {
        try
        {
            return ((ulong)record["epoch"]!, (ulong)record["configGeneration"]!);
        }
        catch (Exception error) when (error is NullReferenceException or InvalidOperationException or FormatException)
        {
            throw new StartException($"{key} in the control plane has no epoch and generation", error);
        }
    }

    private sealed record Change(string Key, ControlValue? Before, JsonNode Json);
}
