using System.Globalization;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Failures;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Replication.Quorum;
using Gateway.Replication.Wire;
using Gateway.Settings;

namespace Gateway.Cluster.Alerts;

/// <summary>Finds the alerts in the status of a gateway. For one thread.</summary>
internal sealed class StatusAlerts
{
    public const string FullAdvice = "Free space on its disk, or give it a larger one.";
    public const string MtuAdvice = $"Large packets are lost on the way. {MachineProblem.MtuAdvice}";

    private static readonly TimeSpan DamageShown = TimeSpan.FromHours(1);
    private static readonly TimeSpan CertificateWarning = TimeSpan.FromDays(14);
    private static readonly TimeSpan UnscrubbedMax = TimeSpan.FromDays(60);

    private readonly Dictionary<string, (long Count, DateTimeOffset At)> _damage = [];

    /// <summary>The volumes and nodes that were nearly full at the last look.</summary>
    private readonly HashSet<string> _nearlyFull = [];

    /// <param name="authorityEnds">Null unless the machines have joined, and renew their certificates themselves.</param>
    public static IEnumerable<Alert> Find(IEnumerable<CertificateReport> certificates, DateTimeOffset? authorityEnds = null) =>
        from certificate in certificates
        where certificate.SecondsLeft < CertificateWarning.TotalSeconds
        select AlertRule.CertificateEnds.Raise(
            $"{certificate.Role}/{certificate.Name}",
            $"The certificate of {certificate.Role} {certificate.Name} expires on {certificate.Expires:yyyy-MM-dd}",
            certificate.Role switch
            {
                "console" => "Replace the --https-cert file.",
                "nfs" => "Replace the --nfs-cert file.",
                _ when certificate.Expires >= authorityEnds => $"The cluster's authority ends then. Before, {MachineAuthority.EndAdvice}.",
                _ when authorityEnds is not null => "It should have been renewed by now. Check the clocks, and see nasgate status.",
                _ => "Renew it: nasgate cluster renew --out DIR",
            });

    public static IEnumerable<Alert> Find(string gateway, MemoryPlan memory, int volumes, long indexBytes)
    {
        if (memory.Covers(volumes, indexBytes)) yield break;

        // With room to grow, in steps, so that the advice lasts.
        var gibibytes = Enumerable.InfiniteSequence(1L, 1L).First(size => new MemoryPlan(size << 30).Covers(volumes, indexBytes * 5 / 4));
        yield return AlertRule.LittleMemory.Raise(
            gateway, $"Gateway {gateway} may use more than its --memory",
            $"The indexes of its nodes have outgrown it. Restart it with --memory {gibibytes}G if the machine has that much.");
    }

    public static bool IsUnserved(VolumeReport volume) => volume.Role == "owner" ? volume.State != "serving" : volume.Owner is null;

    public static Alert NotServed(VolumeReport volume) => AlertRule.NobodyServes.Raise(
        volume.Name, $"Volume {volume.Name} is unavailable",
        (volume.Waits.Length > 0 ? $"Waiting for {volume.Waits}. " : "")
        + "Start the nodes and gateways that are down. Client I/O is blocked until then.");

    /// <param name="volumes">As this gateway sees them.</param>
    /// <param name="silent">The gateways that give this one no report.</param>
    public static IEnumerable<Alert> FindUnreported(IEnumerable<VolumeReport> volumes, IReadOnlySet<string> silent) =>
        from volume in volumes
        where volume is { Role: "standby", Owner: { } owner } && silent.Contains(owner)
        group volume.Name by (volume.Gateway, volume.Owner) into served
        select AlertRule.OwnerSilent.Raise(
            $"{served.Key.Gateway}/{served.Key.Owner}",
            $"Gateway {served.Key.Gateway} gets no report from {served.Key.Owner}, which serves {string.Join(", ", served)}",
            "The state of what it serves is unknown, and its alerts are missing here. Check that it runs, that its HTTPS port is open, "
            + "and the MTU of the network.");

    /// <param name="hasOwnNodes">The gateway runs its nodes itself, as <c>nasgate up</c> does, so it grows by disks.</param>
    public IEnumerable<Alert> Find(VolumeReport volume, DateTimeOffset now, bool hasOwnNodes = false)
    {
        if (IsUnserved(volume)) yield return NotServed(volume);
        if (volume.RowDamage is { } damage) yield return RowsDamaged(volume, damage);
        foreach (var node in volume.Nodes.Where(HasDiverged)) yield return Diverged(volume, node);
        if (volume.Role != "owner") yield break;

        var isNearlyFull = Remember(volume.Name, volume.AvailableBytes < LimitOf(volume.Name, volume.TotalBytes / 10));
        foreach (var alert in volume.Nodes.Where(node => !HasDiverged(node)).SelectMany(node => Find(volume, node, now)))
            yield return alert;
        foreach (var alert in FindOutages(volume)) yield return alert;
        if (isNearlyFull)
            yield return AlertRule.LittleRoom.Raise(volume.Name, $"Volume {volume.Name} is more than 90% full", Grow(volume, hasOwnNodes));
        foreach (var alert in FindHistoryAlerts(volume)) yield return alert;
        if (volume.ClockStep is { } step)
        {
            var span = TimeSpan.FromSeconds(step.Seconds).ToString(@"d\d\ hh\:mm\:ss", CultureInfo.InvariantCulture);
            yield return AlertRule.ClockWentBack.Raise(
                volume.Name, $"The clock of volume {volume.Name} went back by {span} at {step.At:u}",
                "Check the time on all gateways. Files and snapshots created while the clock was wrong keep their timestamps.");
        }
    }

    private static IEnumerable<Alert> FindOutages(VolumeReport volume)
    {
        if (volume.Layout is { IsCurrent: true, NeedsAbsentNodes: true } layout) yield return Unreadable(volume, layout);

        // Heartbeats still reach a majority, so the volume counts as served.
        var voters = volume.Nodes.Where(node => node.Votes()).ToList();
        var cut = voters.Where(node => node.LosesLargePackets()).Select(node => node.Id).ToList();
        if (cut.Count == 0 || voters.Count(node => node.IsReached()) >= QuorumRule.Majority(voters.Count)) yield break;

        yield return AlertRule.WritesBlocked.Raise(
            volume.Name, $"Writes to volume {volume.Name} do not reach {MachineTolerance.List(cut, "and")}", MtuAdvice);
    }

    private static IEnumerable<Alert> FindHistoryAlerts(VolumeReport volume)
    {
        if (volume.History is { IsShortened: true }) yield return Shortened(volume, volume.History);
        if (volume.History?.RefusedWriters is not [_, ..] writers) yield break;

        yield return AlertRule.WriterRefused.Raise(
            volume.Name, PlainText.Of($"Volume {volume.Name} refuses the writes of {string.Join("; ", writers)}, to keep its history"),
            "Check with nasgate audit what that computer has changed. If it is ransomware, disconnect it and restore the files. When the "
            + $"files are right, add space, or give up the history of the last three days: nasgate history release --volume {volume.Name}");
    }

    private static Alert Shortened(VolumeReport volume, HistoryReport history) => AlertRule.HistoryShortened.Raise(
        volume.Name,
        $"The history of volume {volume.Name} is shorter than {DurationText.Format(TimeSpan.FromSeconds(history.WindowSeconds))}",
        $"Versions before {history.Since:u} were discarded because the nodes were nearly full. Add space, keep recordings and dumps "
        + $"out of the history (nasgate history exclude PATH --volume {volume.Name}), "
        + $"or keep less: nasgate history on --keep TIME --volume {volume.Name}");

    private static Alert RowsDamaged(VolumeReport volume, RowDamageReport damage) => AlertRule.RowsDamaged.Raise(
        volume.Name,
        damage.IsKept
            ? $"The metadata of volume {volume.Name} could not be rebuilt from the nodes at {damage.At:u}"
            : $"The gateway's copy of the metadata of volume {volume.Name} was found damaged at {damage.At:u}",
        (damage.IsKept
            ? "The gateway's former copy is used. A name, an attribute or a small file may differ from what was written. "
            : "It is rebuilt automatically from the nodes. ")
        + "Check the memory and the disk of the gateway, then run: nasgate verify");

    private static Alert Unreadable(VolumeReport volume, LayoutReport layout)
    {
        var away = layout.Nodes.Where(node => node.State != "lost").Select(node => node.Id)
            .Except(volume.Nodes.Where(node => node.State is not ("down" or "failed")).Select(node => node.Id)).ToList();
        return AlertRule.ContentUnreadable.Raise(
            volume.Name, $"Some files of volume {volume.Name} cannot be read",
            away.Count > 0
                ? $"Bring these nodes back online: {string.Join(", ", away)}"
                : "Their content was on nodes that are lost. nasgate verify names the files: restore or delete them. "
                    + "If the old disks turn up, read them with: nasgate extract NODE-DIR TARGET --with OLD-NODE-DIR");
    }

    // The history gives way only when the whole volume is short, so it does not help a node that fills up long before the others.
    private static long ReclaimableOn(VolumeReport volume, NodeReport node, long? usedBytes)
    {
        var freeBytes = volume.AvailableBytes - volume.ReclaimableBytes;
        if (node.Role == "witness" || freeBytes >= volume.TotalBytes / 5) return 0;

        var share = (double?)usedBytes / (volume.TotalBytes - freeBytes) ?? 1;
        return (long)(share * volume.ReclaimableBytes);
    }

    private static string RiskOf(VolumeReport volume) => volume.Layout is { IsCurrent: true, Survives: < 0 } ? "Some files cannot be read. "
        : volume.State == "serving" && NodeFailures.Count(volume, countMax: 1) == 0 ? "The volume cannot tolerate another node failure. "
        : "";

    private static Alert Away(VolumeReport volume, NodeReport node)
    {
        var remedy = volume.Layout is null ? $"replace it: nasgate node replace {node.Id} NEW" : $"rebuild it: nasgate node lost {node.Id}";
        var advice = node.State == "full" ? FullAdvice
            : node.LosesLargePackets() ? MtuAdvice
            : volume.Layout?.Nodes.Any(one => one.Id == node.Id && one.State == "lost") == true
                ? "It is lost. If no other node can take its place, add one, or a machine that is not a witness."
            : $"Bring the node back online, or {remedy} --volume {volume.Name}";
        return AlertRule.NodeAway.Raise(
            $"{volume.Name}/{node.Id}", $"Node {node.Id} of volume {volume.Name} is {node.State}", RiskOf(volume) + advice);
    }

    private static bool HasDiverged(NodeReport node) => node.Problem.StartsWith($"{LinkRefusal.Diverged}:", StringComparison.Ordinal);

    private static Alert Diverged(VolumeReport volume, NodeReport node) => AlertRule.TwoHistories.Raise(
        $"{volume.Name}/{node.Id}", $"Node {node.Id} has another history of volume {volume.Name}",
        "Two copies of a machine have run at once, and both histories are kept. Switch the copy off. Save the files of this node with "
        + "nasgate extract. Then replace it, or continue with its history: nasgate recover");

    // The other nodes may hide it: the volume has space until one of them fails.
    private bool IsNearlyFull(VolumeReport volume, NodeReport node, string subject)
    {
        if (node is not { State: "up", IsUnchecked: false } || _nearlyFull.Contains(volume.Name)) return false;

        var usedBytes = volume.Layout?.Nodes.FirstOrDefault(stored => stored.Id == node.Id)?.UsedBytes;
        var lowBytes = Math.Max(
            LimitOf(subject, ((usedBytes ?? 0) + node.AvailableBytes) / 10),
            Math.Min(volume.AvailableBytes - volume.ReclaimableBytes, LimitOf(subject, VolumeFacts.RoomBytesMin)));
        return node.AvailableBytes + ReclaimableOn(volume, node, usedBytes) < lowBytes;
    }

    // It takes a quarter more to end the alert, so that it does not come and go with each file.
    private long LimitOf(string subject, long lowBytes) => _nearlyFull.Contains(subject) ? lowBytes + lowBytes / 4 : lowBytes;

    private bool Remember(string subject, bool isNearlyFull)
    {
        if (isNearlyFull) _nearlyFull.Add(subject);
        else _nearlyFull.Remove(subject);
        return isNearlyFull;
    }

    private static string Grow(VolumeReport volume, bool hasOwnNodes)
    {
        if (volume.Layout?.LimitingHosts is [_, ..] hosts)
            return $"Delete files or snapshots, or give {string.Join(" and ", hosts)} a spinning disk. Run there: nasgate disk add PATH";

        var space = hasOwnNodes ? "disks: nasgate disk add PATH" : "a node: nasgate node add NEW --for space";
        return volume.History is { ProtectedBytes: > 0 }
            ? $"Add {space}. Or delete files or snapshots, and then give up the history of the last three days: "
                + $"nasgate history release --volume {volume.Name}"
            : $"Delete files or snapshots, or add {space}";
    }

    private IEnumerable<Alert> Find(VolumeReport volume, NodeReport node, DateTimeOffset now)
    {
        var subject = $"{volume.Name}/{node.Id}";
        if (node.State != "up")
        {
            yield return Away(volume, node);
        }
        else if (node.OwedSlices > 0 && volume.Change is null)
        {
            yield return AlertRule.Owed.Raise(
                subject, $"Node {node.Id} of volume {volume.Name} needs healing",
                "Missing data is copied in the background. To speed this up: nasgate heal --now"
                + (volume.Layout?.Survives < 0 ? ". If it does not end, nasgate verify names the files that are lost." : ""));
        }
        else if (volume.Lags(node))
        {
            yield return AlertRule.Owed.Raise(
                subject, $"Node {node.Id} of volume {volume.Name} is behind with its journal",
                $"{RiskOf(volume)}It catches up by itself. If it does not, restart it.");
        }

        if (Remember(subject, IsNearlyFull(volume, node, subject)))
        {
            yield return AlertRule.LittleRoom.Raise(
                subject, $"Node {node.Id} of volume {volume.Name} is nearly full", $"{RiskOf(volume)}{FullAdvice}");
        }

        if (now - (node.ScrubbedAt ?? node.ScrubBeganAt) > UnscrubbedMax)
        {
            yield return AlertRule.ScrubOverdue.Raise(
                subject, $"Node {node.Id} of volume {volume.Name} has not finished a scrub for {UnscrubbedMax.Days} days",
                "Damage on it may go unnoticed. Keep the node running, and check the speed of its disk.");
        }

        if (node.DamageFound == 0) _damage.Remove(subject);
        else if (node.DamageFound != _damage.GetValueOrDefault(subject).Count) _damage[subject] = (node.DamageFound, now);
        if (_damage.TryGetValue(subject, out var last) && now - last.At < DamageShown)
        {
            yield return AlertRule.Damage.Raise(
                subject, $"Corrupt data found on node {node.Id} of volume {volume.Name}",
                "It is repaired automatically from the other nodes. Check the disk, then run: nasgate verify");
        }
    }
}
