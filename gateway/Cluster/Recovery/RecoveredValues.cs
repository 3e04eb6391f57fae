using System.Text;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Recovery;

/// <summary>The values that a recovery writes to the control plane.</summary>
/// <param name="cluster">The id of the cluster afterwards.</param>
/// <param name="formerCluster">Its id before it got a new secret; null if it keeps its secret.</param>
internal sealed class RecoveredValues(RecoveryPlan plan, Guid cluster, Guid? formerCluster)
{
    private readonly ControlValues _saved = plan.Restored?.Values ?? ControlValues.None;

    /// <summary>The keys that now replace the exports or shares of a configuration file, because that may be lost too.</summary>
    public ControlValues Pinned => (plan.Restored?.Configured ?? ControlValues.None).Where(key =>
        key is ExportsRecord.Key or SharesRecord.Key && !plan.Present.All.ContainsKey(key) && !plan.Request.ConfiguredKeys.Contains(key));

    /// <summary>
    /// The volumes that admit no client afterwards. Closing one needs lists of exports and shares in the control plane. Those replace a
    /// configuration as a whole, so the other volumes are closed too if there were no lists.
    /// </summary>
    public IReadOnlyList<string> Closed =>
        plan.Closed.Count > 0 && plan.Present.With(_saved).With(Pinned).All is var all
        && !(all.ContainsKey(ExportsRecord.Key) && all.ContainsKey(SharesRecord.Key))
            ? [.. plan.Closed, .. Others()]
            : plan.Closed;

    /// <summary>Everything but the records of volumes.</summary>
    /// <exception cref="StartException">A value cannot be read.</exception>
    public ControlValues Settings()
    {
        var values = Restorable().With(Pinned);
        if (formerCluster is { } former) values = WithNewSecret(values, former);

        return values.With(ClosedAccess.For(plan.Closed, Others(), plan.Present.With(values)));
    }

    /// <summary>
    /// The records of the recovered volumes. Those of other volumes come back from the copy as from a backup, so that their names stay
    /// taken, and they are served as soon as their nodes return.
    /// </summary>
    public ControlValues Volumes()
    {
        var values = ControlValues.None;
        foreach (var (name, record) in _saved.Volumes)
        {
            if (IsNews(name, record)) values = values.With(VolumeRecords.Prefix + name, Format(WithPresentEpoch(record)));
        }

        return plan.Changes.Aggregate(values, (all, volume) => all.With(VolumeRecords.Prefix + volume.Name, Format(volume.Record!)));
    }

    private static string Format(VolumeRecord record) => Encoding.UTF8.GetString(VolumeRecords.ToUtf8(record));

    private List<string> Others() => [.. plan.Present.With(Volumes()).Volumes.Keys.Except(plan.Closed)];

    private bool IsNews(string name, VolumeRecord record)
    {
        if (plan.Present.HasDeleted(record.VolumeId) || plan.Changes.Any(volume => volume.Found.Id == record.VolumeId)) return false;

        return plan.Present.Volumes.TryGetValue(name, out var known)
            ? known.IsOfSameVolume(record) && known.ConfigGeneration < record.ConfigGeneration
            : plan.Present.RecordOf(record.VolumeId) is null;
    }

    private VolumeRecord WithPresentEpoch(VolumeRecord record) => record with
    {
        Epoch = Math.Max(plan.Present.RecordOf(record.VolumeId)?.Epoch ?? 1, RecoveryEra.StartOf(record.ConfigGeneration)),
    };

    // Nodes that have registered again know their addresses best, and the format of a control plane never goes back.
    private ControlValues Restorable()
    {
        var values = _saved.Where(key => !ControlValues.IsVolume(key) && !(plan.Present.All.ContainsKey(key)
            && (key == ClusterRecord.Key || key.StartsWith(NodeRecord.Prefix, StringComparison.Ordinal))));
        if (plan.Restored is { IsPartial: true }) return PublicValues.Of(values);

        var hadMachines = _saved.All.Keys.Any(key => key.StartsWith(MachineRecord.Prefix, StringComparison.Ordinal));
        return hadMachines ? values.Where(key => ControlKeys.Of(key).Life != KeyLife.OfMachines) : values;
    }

    private ControlValues WithNewSecret(ControlValues values, Guid former)
    {
        var merged = plan.Present.With(values);
        if (!merged.All.ContainsKey(SidAuthority.Key)) values = values.With(SidAuthority.Key, $"\"{former}\"");
        if (merged.Cluster == cluster) return values;

        var record = merged.Find(ClusterRecord.Key) is { } known
            ? ClusterJson.Read(ClusterRecord.Key, known, ClusterJson.Default.ClusterRecord) with { Cluster = cluster }
            : new ClusterRecord { Format = ClusterRecord.FormatNow, Cluster = cluster };

        // The recovery key and the credentials were sealed with the old secret.
        if (merged.All.ContainsKey(ControlKeys.Backups)) values = values.With(ControlKeys.Backups, "{}");
        return values.With(PublicValues.AdministrationOf(merged)).With(PublicValues.DomainOf(merged))
            .With(ClusterRecord.Key, ClusterJson.Write(record, ClusterJson.Default.ClusterRecord));
    }
}
