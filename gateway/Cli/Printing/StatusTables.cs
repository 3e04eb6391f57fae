using System.Globalization;
using Gateway.Cluster.Reports;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints the status as text.</summary>
internal static class StatusTables
{
    /// <param name="report">Of the gateway that was asked. Only what all gateways report alike is taken from it.</param>
    public static void Write(IAnsiConsole console, StatusReport report, ClusterStatus cluster)
    {
        var all = cluster.Gateways.Select(gateway => gateway.Status).ToList();
        console.Print($"cluster {report.ClusterId}, up {TimeSpan.FromSeconds((long)all.Max(one => one.UptimeSeconds)):g}");
        // An older gateway lacks some fields.
        var processes = all.Find(one => one.Processes is { Count: > 0 })?.Processes ?? [];
        foreach (var line in VersionText.Lines(processes)) console.WriteLine(PlainText.Of(line));
        if (report.Machines is { } machines) MachineTables.WriteSummary(console, machines);
        if (cluster.Silent.Count > 0) console.Print($"[yellow]no report from gateway {string.Join(", ", cluster.Silent)}[/]");
        foreach (var one in all.SelectMany(one => one.Certificates).DistinctBy(one => (one.Role, one.Name, one.State))) Write(console, one);
        foreach (var volume in cluster.Volumes) Write(console, volume, cluster.ViewsOf(volume.Name));
        WriteBackups(console, cluster.Backups, cluster.RestoredSite);
        console.Print($"clients: {cluster.Clients.Connections} connections, {cluster.Clients.Mounts.Count} mounts");
        console.Print($"rates:   {cluster.Rates.Requests:N0} requests/s");
        console.Print($"         read {Size(cluster.Rates.ReadBytes)}/s, written {Size(cluster.Rates.WrittenBytes)}/s");
        if (all.Find(one => one.EncryptionAtRest is not null)?.EncryptionAtRest is { } disks)
            console.WriteLine(PlainText.Of(DescribeEncryption(disks)));
        foreach (var gateway in cluster.Gateways) WriteLoops(console, gateway.Status, all.Count > 1 ? $"gateway {gateway.Name} " : "");
    }

    private static void WriteBackups(IAnsiConsole console, IReadOnlyList<BackupReport>? backups, RestoredSiteReport? restored)
    {
        if (restored is { IsRehearsal: true })
            console.Print($"[yellow]rehearsal of a restore, not backed up[/]; if the old site is gone: nasgate backup resume");
        else if (backups is [])
            console.Print($"[yellow]no backup[/]; to add one: nasgate backup add LOCATION");
        foreach (var (volume, problem) in restored?.Volumes ?? [])
        {
            console.Print($"volume {volume} still needs the backup: its content is being copied back");
            if (problem is not null) console.Print($"  [red]the backup cannot be read:[/] {problem}");
        }

        foreach (var backup in backups ?? [])
        {
            if (BackupText.NeedsAttention(backup)) console.Print($"[yellow]backup {backup.Name}: {BackupText.StateOf(backup)}[/]");
            else console.Print($"backup {backup.Name}: {BackupText.StateOf(backup)}");
        }
    }

    private static void WriteLoops(IAnsiConsole console, StatusReport report, string subject)
    {
        // Without etcd, dozens of loops fail for one reason.
        foreach (var alike in report.Loops?.Where(loop => loop.FailingSince is not null).GroupBy(loop => loop.LastError ?? "") ?? [])
        {
            var (first, others) = (alike.MinBy(loop => loop.FailingSince)!, alike.Count() - 1);
            var more = others == 0 ? "" : $", nor do {CountText.Format(others, "other task")},";
            console.Print($"[yellow]{subject}cannot {first.Name}{more} since {first.FailingSince:u}:[/] {alike.Key}");
        }
    }

    // Prints only certificates that expire soon or have expired.
    private static void Write(IAnsiConsole console, CertificateReport certificate)
    {
        var days = (long)(certificate.SecondsLeft / TimeSpan.SecondsPerDay);
        var when = string.Create(CultureInfo.InvariantCulture, $"{certificate.Expires:u}, in {days} days");
        var seen = certificate.Role == "node" ? ", as presented when the link was opened" : "";
        switch (certificate.State)
        {
            case "ending":
                console.Print($"[yellow]certificate of {certificate.Role} {certificate.Name} expires {when}[/]{seen}");
                break;
            case "ended":
                console.Print($"[red]certificate of {certificate.Role} {certificate.Name} expired {certificate.Expires:u}[/]{seen}");
                break;
        }
    }

    /// <param name="volume">As its owner sees it, if that has answered.</param>
    /// <param name="views">Those of all gateways that have answered.</param>
    public static void Write(IAnsiConsole console, VolumeReport volume, IReadOnlyList<VolumeReport>? views = null)
    {
        console.Print($"volume {volume.Name}: {(volume.IsStopped ? "stopped" : volume.State)}, epoch {volume.Epoch}");
        var isHere = volume.Role == "owner";
        WriteRoles(console, volume, views ?? [volume]);
        if (volume.Waits.Length > 0) console.Print($"  [red]not served[/], waiting for {volume.Waits}");
        var access = volume.IsStopped
            ? [$"closed to clients; to open it: nasgate volume start {volume.Name}"]
            : MountText.Commands(volume);
        foreach (var line in access) console.Print($"  {line}");
        if (volume.LastTakeover is { } takeover)
        {
            console.Print($"  last takeover {takeover.ServedAt:u} ({DescribeCause(takeover.Cause)}), {takeover.TotalMilliseconds} ms");
        }

        if (isHere) WriteOwned(console, volume);
        if (!LayoutTables.TryWriteNodes(console, volume)) WriteNodes(console, volume, isHere);
        foreach (var node in volume.Nodes.Where(node => !volume.Waits.Contains(node.Problem, StringComparison.Ordinal)))
            console.Print($"{node.Id} is unreachable ({node.Problem})");
    }

    private static void WriteRoles(IAnsiConsole console, VolumeReport volume, IReadOnlyList<VolumeReport> views)
    {
        var isOwned = volume.Role == "owner";
        if (isOwned && views.Count > 1) console.Print($"  gateway {volume.Gateway} serves it");
        else if (!isOwned && volume.Owner is { } owner)
            console.Print($"  gateway {owner} serves it, and gave no report: the nodes are shown as {volume.Gateway} sees them");
        foreach (var view in views)
        {
            if (view.Obstacle is { } obstacle) console.Print($"  [yellow]gateway {view.Gateway} {obstacle}[/]");
            var finder = views.Count > 1 ? $"gateway {view.Gateway}" : "the gateway";
            if (view.RowDamage is { At: var at }) console.Print($"  [yellow]{finder} found its copy of the metadata damaged at {at:u}[/]");
            if (view.Role != "standby" || volume.Waits.Length > 0) continue;

            console.Print($"  gateway {view.Gateway} is a standby, {view.BehindEntries} entries behind");
            foreach (var node in ListReached(volume).Intersect(view.Nodes.Select(node => node.Id)).Except(ListReached(view)))
                console.Print($"  [yellow]gateway {view.Gateway} cannot reach node {node}[/]");
        }
    }

    private static IEnumerable<string> ListReached(VolumeReport view) => view.Nodes.Where(node => node.IsReached()).Select(node => node.Id);

    private static string DescribeCause(string cause) => cause switch
    {
        "firstOwner" => "first start of the volume",
        "released" => "the previous owner stopped or handed it over",
        "silent" => "the previous owner was unreachable",
        _ => cause,
    };

    // Prints what only the owner knows. For a standby these values would look like an empty volume.
    private static void WriteOwned(IAnsiConsole console, VolumeReport volume)
    {
        console.Print($"  committed {volume.CommittedIndex}, applied {volume.AppliedIndex}, checkpoint {volume.CheckpointIndex}");
        var owed = volume.OwedSlices == 0 ? "no data" : CountText.Format(volume.OwedSlices, "slice");
        console.Print($"  {Size(volume.AvailableBytes)} of {Size(volume.TotalBytes)} available, {owed} to heal");
        LayoutTables.WriteSummary(console, volume);
        foreach (var line in DiskKindText.Describe(volume.Nodes)) console.Print($"  {line}");
        console.Print($"  damage found {volume.DamageFound}, repaired {volume.DamageRepaired}");

        if (volume.SpilledSlices > 0)
        {
            console.Print(
                $"  [yellow]{volume.SpilledSlices} slices ({Size(volume.SpilledBytes)}) are in the journal[/]: {volume.SpillReason}");
        }

        if (volume.History is { } history)
        {
            var why = history.IsShortened ? "; shortened because the nodes were nearly full" : "";
            console.Print($"  history: every second since {history.Since:u}, {Size(history.Bytes)}{why}");
            if (history.Snapshots > 0) console.Print($"  snapshots: {history.Snapshots}, {Size(history.SnapshotBytes)}");
        }

        if (volume.ClockStep is { } step)
            console.Print($"  [yellow]the clock went back by {TimeSpan.FromSeconds(step.Seconds):g} at {step.At:u}[/]");
        if (volume.Change is { } change) Write(console, change);
    }

    private static void WriteNodes(IAnsiConsole console, VolumeReport volume, bool isHere)
    {
        // Eight columns fit on a terminal with 80 characters.
        var table = TextTable.Of("node", "state", "address", "durable", "committed", "owed", "free", "replied");
        foreach (var node in volume.Nodes)
        {
            table.AddRow(
                TextTable.Cell(node.Role == "member" ? node.Id : $"{node.Id} ({node.Role})"),
                node.State == "up" ? "[green]up[/]" : $"[red]{node.State}[/]",
                TextTable.Cell(node.Address),
                isHere ? Number(node.MatchIndex) : "",
                Number(node.CommittedIndex),
                isHere ? Number(node.OwedSlices) : "",
                isHere ? Size(node.AvailableBytes) : "",
                isHere ? node.LastAnswerSeconds.ToString("0.0 's ago'", CultureInfo.InvariantCulture) : "");
        }

        console.WriteLine();
        console.Write(table);
        console.WriteLine();
    }

    private static void Write(IAnsiConsole console, ChangeReport change)
    {
        console.Print($"  changing to {string.Join(", ", change.Members)}: {change.Phase}");
        var left = change.SecondsLeft is { } seconds ? $", about {TimeSpan.FromSeconds(seconds):g} left" : "";
        console.Print($"  {Size(change.BytesLeft)} to copy at {Size(change.BytesPerSecond)}/s{left}");
        if (change.Reason.Length != 0) console.Print($"  waiting: {change.Reason}");
    }

    private static string Number(IFormattable number) => number.ToString(null, CultureInfo.InvariantCulture);

    public static string Size(double bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
        var unit = 0;
        for (; bytes >= 1024 && unit < units.Length - 1; unit++) bytes /= 1024;
        return bytes.ToString(unit == 0 ? "0" : "0.0", CultureInfo.InvariantCulture) + " " + units[unit];
    }

    /// <summary>Names the gateways and nodes if they differ.</summary>
    private static string DescribeEncryption(IReadOnlyList<EncryptionReport> reports)
    {
        var groups = reports.ToLookup(
            one => one.Encrypted switch { true => "LUKS", false => "none", null => "unknown" }, one => $"{one.Role} {one.Name}");
        var parts = groups.Select(group => groups.Count == 1 ? group.Key : $"{group.Key} on {string.Join(", ", group)}");
        return $"encryption at rest: {string.Join("; ", parts)}";
    }
}
