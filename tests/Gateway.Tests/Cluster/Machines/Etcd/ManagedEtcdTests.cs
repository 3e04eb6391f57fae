using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Etcd;

/// <summary>With real members. The tests mostly wait, so they run together.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Slow")]
public sealed class ManagedEtcdTests
{
    [Test]
    public async Task Machines_take_and_leave_their_places_as_the_records_say()
    {
        await using var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        await machines.JoinAsync("b");
        await machines.UntilPlacesAsync("b", "Ab");
        await machines.PutAsync("b", "value", "1");

        await machines.JoinAsync("c");
        await machines.UntilPlacesAsync("a", "ABC");
        await machines.JoinAsync("d");
        await machines.UntilPlacesAsync("d", "ABC");
        Assert.That(machines.Site("d").Files.HasData, Is.False);

        await machines.ChangeAsync("d", "a", machine => machine with { State = MachineState.Leaving });
        await machines.UntilPlacesAsync("a", "BCD");
        await machines.UntilAsync(() => Task.FromResult(!machines.Site("a").Files.HasData));

        await machines.ChangeAsync("a", "b", machine => machine with { Maintenance = true });
        await machines.PutAsync("a", "alive/volumes/v", """{ "gateway": "c" }""");
        await machines.UntilAsync(() => Task.FromResult(machines["a"].Report.Leader == "d"));
        Assert.That((await machines["a"].Plane.ReadAsync("value", default))?.Json, Is.EqualTo("1"));
    }

    [Test]
    public async Task Three_machines_return_in_any_order_and_one_without_its_directory()
    {
        await using var machines = await EtcdMachines.ThreeAsync();
        await machines.PutAsync("a", "value", "1");
        await machines.StopAsync("a", "b", "c");
        Directory.Delete(machines.Site("b").Directory.EtcdDirectory, recursive: true);

        await machines.StartAsync("c", "b");
        Assert.That((await machines["c"].ReportAsync(default)).HasQuorum, Is.False);
        await machines.StartAsync("a");
        await machines.UntilPlacesAsync("b", "ABC");
        Assert.That((await machines["b"].Plane.ReadAsync("value", default))?.Json, Is.EqualTo("1"));
    }

    [Test]
    public async Task The_only_voter_hands_its_vote_over_before_it_leaves()
    {
        await using var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        await machines.JoinAsync("b");
        await machines.ChangeAsync("b", "a", machine => machine with { State = MachineState.Leaving });
        await machines.UntilPlacesAsync("b", "B");
        await machines.StopAsync("a");
        await machines.PutAsync("b", "value", "1");
    }

    [Test]
    public async Task A_learner_founds_again_and_the_old_voter_yields_although_it_is_revoked()
    {
        await using var machines = new EtcdMachines();
        machines.Site("a");
        var serial = machines.Renew("a");
        await machines.FoundAsync("a");
        await machines.JoinAsync("b");
        await machines.UntilPlacesAsync("b", "Ab");
        await machines.StopAsync("a", "b");
        var files = machines.Site("b").Files;
        var database = File.ReadAllBytes(EtcdFiles.DatabaseIn(files.Data));

        Assert.That(
            () => machines.FoundAsync("b", _ => throw new OperationCanceledException()),
            Throws.InstanceOf<OperationCanceledException>());
        Assert.That(() => machines.StartAsync("b"), Throws.TypeOf<StartException>().With.Message.Contains("nasgate recover"));
        Assert.That(File.ReadAllBytes(EtcdFiles.DatabaseIn(files.ListAside().Single())), Is.EqualTo(database));

        machines.Revoke("b", serial);
        await machines.FoundAsync("b");
        await machines.StartAsync("a");
        await machines.UntilAsync(() => Task.FromResult(machines["a"].Failure.IsCompleted));
        Assert.That((machines.Site("a").Files.HasData, machines.Site("a").Files.ListAside().Count), Is.EqualTo((false, 1)));
        await machines.UntilPlacesAsync("b", "B");
    }

    [Test]
    public async Task A_killed_member_is_restarted_and_new_connections_use_the_renewed_certificate()
    {
        await using var machines = new EtcdMachines();
        machines.Site("a");
        var serial = machines.Renew("a");
        await machines.FoundAsync("a");
        machines.Revoke("a", serial);
        using (var revoked = new EtcdSurveyor(machines.Site("a")))
            Assert.That(await revoked.StatusAsync(machines.Site("a").ClientUrl, default), Is.Null);

        machines.Renew("a");
        using var child = machines.Child("a");
        Assert.That(await File.ReadAllTextAsync($"/proc/{child.Id}/environ"), Does.Not.Contain("HOME="));
        child.Kill();
        await machines.UntilAsync(() => Task.FromResult(machines.Lines.Any(line => line.Contains("killed", StringComparison.Ordinal))));
        await machines.PutAsync("a", "value", "1");
        using var command = ManagedEtcd.Connect(machines.Site("a").Directory, machines.Site("a").Identity, machines.Time);
        Assert.That((await command.ReadAsync("value", default))?.Json, Is.EqualTo("1"));
    }

    [Test]
    public async Task A_year_passes_and_etcd_stays_small()
    {
        await using var machines = new EtcdMachines();
        var site = machines.Site("a");
        var child = new EtcdChild(site, NullLogger.Instance);
        await using var running = child;
        var memory = await EtcdFounding.RunAsync(
            site, child, (control, stop) => new MachineRecords(control).TryAddAsync(site.Identity.Own, stop), default);
        using var surveyor = new EtcdSurveyor(site);
        using var plane = ManagedEtcd.Connect(site.Directory, site.Identity, machines.Time);
        var upkeep = new EtcdUpkeep(site, surveyor, plane, NullLogger.Instance);
        var (version, written) = (0L, 0L);
        for (var day = 0; day < 365; day += 20)
        {
            // The first values are large: their space must return to the file system.
            var json = $"\"{new string('x', day == 0 ? 500_000 : 10)}\"";
            for (var change = 0; change < 10; change++, written += json.Length)
                version = (await plane.CompareAndSetAsync("value", version, json, default))!.Version;

            machines.Time.Offset = TimeSpan.FromDays(day);
            await machines.UntilAsync(async () =>
            {
                if ((await surveyor.TakeAsync(memory, default)).Survey is not { } survey) return false;

                await upkeep.StepAsync(survey, default);
                return true;
            });
        }

        var newest = Directory.GetFiles(site.Directory.Root, "cluster-*.json", SearchOption.AllDirectories).Max(StringComparer.Ordinal)!;
        Assert.That(new FileInfo(EtcdFiles.DatabaseIn(site.Files.Data)).Length, Is.LessThan(written / 10));
        Assert.That(Directory.GetFiles(site.Directory.ExportDirectory), Has.Length.EqualTo(DailyExports.FilesMax));
        Assert.That(File.GetUnixFileMode(newest), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.That(ClusterDocument.Parse(await File.ReadAllTextAsync(newest)).Values.Keys, Is.EqualTo(new[] { "machines/a", "value" }));
    }

    [Test]
    public async Task A_full_etcd_accepts_writes_again_by_itself()
    {
        await using var machines = new EtcdMachines { QuotaBytes = 2 << 20 };
        await machines.FoundAsync("a");
        var (plane, version, json) = (machines["a"].Plane, 0L, $"\"{new string('x', 500_000)}\"");
        await machines.UntilAsync(async () =>
        {
            version = (await plane.ReadAsync("value", default))?.Version ?? 0;
            await plane.CompareAndSetAsync("value", version, json, default);
            return machines.Lines.Any(line => line.Contains("was full", StringComparison.Ordinal));
        });
        Assert.That(machines.Lines, Has.Some.Contains("database space exceeded"));
    }

    [Test]
    public async Task A_member_with_a_damaged_log_is_replaced()
    {
        await using var machines = await EtcdMachines.ThreeAsync();
        await machines.StopAsync("c");
        var log = Directory.GetFiles(machines.Site("c").Files.Data, "*.wal", SearchOption.AllDirectories).Single();
        using (var file = File.OpenHandle(log, access: FileAccess.Write)) RandomAccess.Write(file, "damaged in the middle"u8, 100);

        await machines.StartAsync("c");
        await machines.UntilPlacesAsync("c", "ABC");
        Assert.That(machines.Site("c").Files.ListAside(), Has.Count.EqualTo(1));
    }
}
