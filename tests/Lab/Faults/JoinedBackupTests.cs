using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>Two volumes on two of three joined machines. Each owner writes its own part of the backup.</summary>
[TestFixture, Category("Faults")]
public sealed class JoinedBackupTests
{
    private static readonly string[] Volumes = ["files", "more"];

    [Test]
    public async Task A_machine_without_a_volume_syncs_lists_and_verifies_both_and_a_restore_has_both()
    {
        using var machines = new LabMachines();
        var (backup, key, local) = (machines.Directory["backup"], machines.Directory["key"], machines.Directory["local"]);
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.RunAsync(1, "volume", "add", "more");
        foreach (var (volume, owner) in Volumes.Zip([1, 2])) await machines.MoveAsync(volume, owner);
        await machines.AwaitAsync(3, ["machine", "list"], list => ServedBy(list).SequenceEqual(["m1 files", "m2 more"]));

        // The files come after the first point, so only the second sync brings them into the backup in time.
        await machines.ShellAsync(3, $"""
            nasgate backup add {backup}
            nasgate backup key > {key}
            nasgate backup sync
            for volume in files more; do
              head -c 3M /dev/urandom > {local}.$volume
              nasgate file put /random --volume $volume --from {local}.$volume
            done
            """);
        var written = TimeProvider.System.GetUtcNow();
        AssertComplete(await machines.AskAsync(3, "backup", "sync"), written);
        AssertComplete((await machines.AskAsync(3, "backup", "list")).GetProperty("items")[0], written);
        var checks = (await machines.AskAsync(3, "backup", "verify", "--all")).EnumerateArray();
        Assert.That(checks.Where(check => check.GetProperty("readBytes").GetInt64() >= 3 << 20).Select(NameOf), Is.EquivalentTo(Volumes));
        Assert.That(ServedBy(await machines.AskAsync(3, "machine", "list")), Is.EqualTo(["m1 files", "m2 more"]));

        await RetrieveAsync(machines);

        foreach (var machine in (int[])[2, 3]) machines.PowerOff(machine);
        await machines.RunAsync(4, "backup", "restore", backup, "--key-file", key);
        await machines.UpAsync(4);
        await machines.ShellAsync(4, $"for volume in files more; do nasgate file get /random --volume $volume | cmp - {local}.$volume; done");
    }

    // A kernel deletes a folder, and machine 1 loses power as soon as the job that restores it is listed.
    private static async Task RetrieveAsync(LabMachines machines)
    {
        var user = SmbUser.New(machines.Directory, "lab");
        await machines.ShellAsync(3, $"echo {user.Password} | nasgate user add lab --uid 1500 --password-stdin");
        using var client = await machines.BootClientAsync(
            "retrieve.sh", LabMachines.AddressOf(1), new Dictionary<string, string> { ["LAB_CREDENTIALS"] = user.CredentialsFile, ["LAB_UID"] = "1500" });
        await RequireMarkAsync(client, "written");
        await machines.RunAsync(3, "backup", "sync");
        var point = (await machines.AskAsync(3, "backup", "retrieve", "/team", "--dry-run")).GetProperty("point").GetString()!;
        client.Go("delete");
        await RequireMarkAsync(client, "deleted");

        using var retrieve = machines.Start(3, "backup", "retrieve", "/team", "--point", point);
        await machines.AwaitAsync(3, ["job", "list"], jobs => jobs.GetProperty("items").GetArrayLength() > 0);
        machines.PowerOff(1);
        await machines.AwaitAsync(3, ["job", "list"], jobs => jobs.GetProperty("items")[0].GetProperty("state").GetString() == "done");
        await machines.MoveAsync("files", 2);
        await File.WriteAllTextAsync(Path.Join(client.Work, "owner"), LabMachines.AddressOf(2));
        client.Go("compare");
        (await client.ReportAsync(LabMachines.StepMax)).AssertPassed("compare");
    }

    private static async Task RequireMarkAsync(GuestKernel client, string name) => Assert.That(
        await client.MarkedAsync(name, LabMachines.StepMax), Is.True, () => File.ReadAllText(Path.Join(client.Work, "begin.log")));

    private static string? NameOf(JsonElement report) => report.GetProperty("volume").GetString();

    private static IEnumerable<string> ServedBy(JsonElement list) =>
        from machine in list.GetProperty("machines").EnumerateArray()
        from volume in machine.GetProperty("serves").EnumerateArray()
        select $"{machine.GetProperty("name")} {volume}";

    private static void AssertComplete(JsonElement backup, DateTimeOffset at) => Assert.That(
        backup.GetProperty("volumes").EnumerateArray().Where(one => one.GetProperty("completeAt").GetDateTimeOffset() >= at).Select(NameOf),
        Is.EquivalentTo(Volumes), $"{backup}");
}
