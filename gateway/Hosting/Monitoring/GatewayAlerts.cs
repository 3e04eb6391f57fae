using Gateway.Cluster.Alerts;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Reports;
using Gateway.FileSystem.Tables;
using Gateway.Hosting.Serving;
using Gateway.Network.Sockets;
using Gateway.Replication.Control;
using Gateway.Replication.Slices;

namespace Gateway.Hosting.Monitoring;

/// <summary>Evaluates the alert rules, as this gateway sees the cluster. Not thread-safe.</summary>
internal sealed class GatewayAlerts(GatewayParts gateway, Func<IEnumerable<CertificateReport>> certificates)
{
    private const int MissingMax = 100;

    private const int QuotasMax = 100;
    private const string NoFailover = "A volume that is served continues, but cannot fail over.";

    /// <summary>For checks that cost more than reading memory.</summary>
    private static readonly TimeSpan SlowPeriod = TimeSpan.FromSeconds(10);

    private readonly StatusAlerts _status = new();
    private Task<Alert[]> _probe = Task.FromResult<Alert[]>([]);
    private Task<Alert[]> _search = Task.FromResult<Alert[]>([]);
    private Alert[] _control = [];
    private Alert[] _missing = [];
    private Alert[] _slow = [];
    private long _slowAt;

    public List<Alert> Find(IReadOnlyList<VolumeReport> volumes)
    {
        var survey = gateway.Machines.Survey(volumes);
        var own = gateway.Disks?.Nodes ?? [];
        var domain = gateway.Domain.Health.FindAlerts(gateway.Options.Name);
        var loops = LoopAlerts.Find(gateway.Loops.Reports, gateway.Options.Name, _control.Length > 0, gateway.Time.GetUtcNow());
        var failed = gateway.DiskWatch.Failed;
        var restated = MachineAlerts.Restate(FindByRules(volumes), survey)
            .Select(alert => DiskAlerts.Restate(alert, survey.View, own, failed));
        var backups = BackupAlerts.Find(gateway.Backups, gateway.Time.GetUtcNow());
        var disks = DiskAlerts.Find(survey.View, gateway.Options.Name, failed);
        return [.. restated, .. disks, .. domain, .. backups, .. loops, .. FindNamesInUse()];
    }

    private List<Alert> FindByRules(IEnumerable<VolumeReport> volumes)
    {
        if (_probe.IsCompletedSuccessfully) _control = _probe.Result;
        if (_search.IsCompletedSuccessfully) _missing = _search.Result;
        if (_slowAt == 0 || gateway.Time.GetElapsedTime(_slowAt) >= SlowPeriod)
        {
            _slowAt = gateway.Time.GetTimestamp();
            var ending = StatusAlerts.Find(certificates(), gateway.AuthorityEnds);
            var memory = StatusAlerts.Find(
                gateway.Options.Name, gateway.Options.Memory, gateway.Volumes.Lifecycles.Count(), IndexMemory.Shared.Bytes);
            _slow = [.. ending, .. memory, .. FindOverQuota().Take(QuotasMax), .. FindLossesOfSnapshots()];
            if (_probe.IsCompleted && gateway.Options.UsesEtcd) _probe = ProbeAsync();
            if (_search.IsCompleted) _search = FindMissingDirectoriesAsync(gateway.Server);
        }

        var gone = gateway.Gateways.Others.Where(other => other.GoneSince is not null).Select(other => AlertRule.Unreachable.Raise(
            other.Name, $"Gateway {other.Name} is offline",
            "Start it again. If it was removed on purpose, this alert expires after a day."));
        var now = gateway.Time.GetUtcNow();
        var ofVolumes = volumes.SelectMany(volume => _status.Find(volume, now, hasOwnNodes: gateway.Disks is not null));
        return [.. ofVolumes, .. gone, .. FindNotHeld(), .. _control, .. _missing, .. _slow];
    }

    private static bool IsFull(Allowance allowance) => allowance.Hard != 0 && allowance.Used >= allowance.Hard - allowance.Hard / 100;

    private IEnumerable<Alert> FindNotHeld() =>
        from address in gateway.Addresses.Plan.Record.Addresses
        let site = gateway.Addresses.SiteOf(address.Ip)
        where site?.Problem is not null
        select AlertRule.AddressNotHeld.Raise(
            $"{gateway.Options.Name}/{address.Ip}",
            $"{(gateway.Options.Id is { } id ? $"Gateway {id}" : "The gateway")} cannot hold the address {address.Ip}",
            $"Clients cannot reach it there: {site.Problem}{(site.Advice is null ? "" : $"; {site.Advice}")}.");

    // The client chooses the name. So it is not in the advice, whose commands become buttons in the console.
    private IEnumerable<Alert> FindNamesInUse() =>
        from conflict in gateway.Server.Protocols?.Nfs4.ListNameConflicts() ?? []
        let refused = conflict.Refused.ToPlainText()
        let holder = conflict.Holder is { } address && !address.Equals(conflict.Refused) ? address.ToPlainText() : "another client"
        let summary = conflict.IsShared
            ? $"Several NFSv4 clients at {refused} have the name '{conflict.Host}'"
            : $"NFSv4 client {refused} is refused, because {holder} has its name '{conflict.Host}'"
        let effect = conflict.IsShared ? "they take each other's locks" : "a plain mount there gets NFS version 3"
        select AlertRule.ClientNameInUse.Raise(
            $"{gateway.Options.Name}/{refused}", summary, $"Give each computer its own host name, and mount again. Until then, {effect}.");

    private IEnumerable<Alert> FindLossesOfSnapshots()
    {
        foreach (var (volume, tree) in gateway.Trees)
        {
            if (tree.History?.Losses.List() is not [var first, .. var others]) continue;
            var snapshots = others.Count == 0 ? $"Snapshot {first}" : $"Snapshot {first} and {others.Count} more";
            yield return AlertRule.Damage.Raise(
                $"{volume}/.snapshots", $"{snapshots} of volume {volume} lost content under an earlier version",
                "Run nasgate verify to list the files. The other files can be restored. The alert ends when those snapshots are removed.");
        }
    }

    private IEnumerable<Alert> FindOverQuota()
    {
        foreach (var (volume, tree) in gateway.Trees)
        {
            foreach (var (id, account) in tree.Quotas.List())
            {
                var (isFull, ends) = (IsFull(account.Bytes) || IsFull(account.Files), account.GraceEnds);
                if (!isFull && ends is null) continue;

                var name = gateway.NameOf(id, tree);
                var alert = AlertRule.OverQuota.Raise(
                    $"{volume}/{id.Kind}/{id.Number}",
                    $"{id.Kind} {name} {(isFull ? "has reached its" : "is over its soft")} quota on volume {volume}",
                    (isFull ? "" : $"Writes are refused from {ends:yyyy-MM-dd}. ") + "Delete files, or raise the limit: nasgate quota set");
                yield return id.Kind == QuotaKind.Directory ? alert with { About = new NamedPath(volume, name) } : alert;
            }
        }
    }

    private async Task<Alert[]> ProbeAsync()
    {
        try
        {
            await gateway.Control.ProbeWriteAsync(CancellationToken.None);
            return [];
        }
        catch (ControlPlaneException error) when (error.IsRefusal)
        {
            return [AlertRule.EtcdRefusesWrites.Raise("etcd", "etcd refuses writes", $"{NoFailover} {error.Message}")];
        }
        catch (ControlPlaneException)
        {
            return [AlertRule.EtcdHasNoLeader.Raise("etcd", "etcd does not answer", $"{NoFailover} Start a majority of etcd's members.")];
        }
    }

    /// <summary>Alerts for the shares and exports whose directory is missing, in the volumes that are served here.</summary>
    private static async Task<Alert[]> FindMissingDirectoriesAsync(FileServer server) =>
    [
        .. from missing in (await server.FindMissingFoldersAsync(CancellationToken.None)).Take(MissingMax)
           let folder = missing.Folder
           select AlertRule.DirectoryMissing.Raise(
               $"{folder.Kind}/{folder.Name}", $"The directory of {folder.Kind} {folder.Name} {missing.Problem}",
               $"Clients cannot use it. {RemedyFor(folder)}, or choose another directory: nasgate {folder.Kind} set"),
    ];

    private static string RemedyFor(ServedFolder folder) =>
        folder.Directory.Split('/').SkipWhile(name => name != ".snapshots").ElementAtOrDefault(1) is { } snapshot
            ? $"Take the snapshot {snapshot} of {folder.Volume} again"
            : $"Create or restore /{folder.Directory.Trim('/')} in {folder.Volume}";
}
