using Gateway.Cli.Deployment;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;

namespace Gateway.Tests.Cli;

public sealed class VolumeTablesTests
{
    [Test]
    public void Each_volume_has_a_line_with_who_serves_it_and_where()
    {
        var here = Volume("files", "owner", "gw1") with { Address = "10.0.0.50:2049", Exports = ["/files"] };
        var there = Volume("more", "standby", "gw2") with { Address = "10.0.0.2:2049", Exports = ["/more"] };
        var output = new StringWriter();
        VolumeTables.Write(Terminal.Open(isRedirected: true, output), [here, there, Volume("idle", "standby", null)]);

        string[] expected =
        [
            "volume gateway state free size mounted at", "files gw1 serving 1.0 GiB 2.0 GiB 10.0.0.50:/files",
            "more gw2 served 10.0.0.2:/more", "idle none serving",
        ];
        Assert.That(Lines(output), Is.EqualTo(expected));
    }

    [Test]
    public void What_is_owed_is_said_by_node_and_by_file()
    {
        var output = new StringWriter();
        VolumeTables.Write(Terminal.Open(isRedirected: true, output), new HealReport
        {
            OwedSlices = 3,
            OwedBytes = 3 << 20,
            Nodes = [new("files", "n1", "up", 1, 1 << 20), new("files", "n2", "down", 2, 2 << 20)],
            Files = [new("/files/a", 2 << 20, ["n1", "n2"])],
        });

        string[] expected =
        [
            "n1 is missing 1 slices of files, 1.0 MiB", "n2 is missing 2 slices of files, 2.0 MiB; waiting for the node, which is down",
            "/files/a: 2.0 MiB to n1, n2", "3.0 MiB to heal",
        ];
        Assert.That(Lines(output), Is.EqualTo(expected));
    }

    [Test]
    public void After_a_change_of_members_it_is_said_who_they_are_and_what_to_mount()
    {
        var volume = Volume("files", "owner", "gw1") with
        {
            Address = "10.0.0.50:2049",
            Exports = ["/files"],
            Nodes = [Node("n1", "member"), Node("n4", "member"), Node("n5", "learner"), Node("w1", "witness")],
        };
        Assert.That(MembershipChange.Describe(volume), Is.EqualTo("files is on n1, n4, w1 (witness); mounted at 10.0.0.50:/files"));
    }

    [Test]
    public void Of_a_new_volume_it_is_said_how_to_mount_it_or_what_it_waits_for()
    {
        var served = Volume("more", "standby", "gw2") with { Address = "10.0.0.2:2049", Exports = ["/more"] };
        Assert.That(VolumeTables.PlaceOf(served).Single(), Does.Contain("mount -t nfs").And.Contain("10.0.0.2:/more"));
        Assert.That(VolumeTables.PlaceOf(served with { Exports = [] }), Is.EqualTo(new[] { "It is on gateway gw2." }));
        Assert.That(VolumeTables.PlaceOf(Volume("more", "owner", null)), Is.Empty);
        Assert.That(VolumeTables.PlaceOf(Volume("more", "owner", "gw1")), Is.Empty);

        var waiting = Volume("more", "taking", null) with { Nodes = [Node("n1", "member"), Node("n2", "member") with { State = "down" }] };
        Assert.That(VolumeTables.PlaceOf(waiting)[0], Does.StartWith("Waiting for n2:"));
        Assert.That(VolumeTables.PlaceOf(null).Single(), Does.StartWith("nasgate status shows"));
    }

    private static string[] Lines(StringWriter output) =>
        [.. output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))];

    private static VolumeReport Volume(string name, string role, string? owner) => new()
    {
        Name = name,
        Epoch = 1,
        State = "serving",
        Gateway = "gw1",
        Role = role,
        Owner = owner,
        CommittedIndex = 1,
        AppliedIndex = 1,
        CheckpointIndex = 0,
        LeaseRemainingSeconds = 1,
        TotalBytes = 2L << 30,
        AvailableBytes = 1 << 30,
        OwedSlices = 0,
        DamageFound = 0,
        DamageRepaired = 0,
        Nodes = [],
    };

    private static NodeReport Node(string id, string role) => new()
    {
        Id = id,
        Address = "",
        Role = role,
        State = "up",
        MatchIndex = 1,
        CommittedIndex = 1,
        OwedSlices = 0,
        LastAnswerSeconds = 0,
        AvailableBytes = 0,
        DamageFound = 0,
        DamageRepaired = 0,
    };
}
