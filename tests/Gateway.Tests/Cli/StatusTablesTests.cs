using Gateway.Administration.Api.Resources;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.Replication.Links.Tls;
using Spectre.Console;

namespace Gateway.Tests.Cli;

public sealed class StatusTablesTests
{
    private const char Escape = '\u001b';

    private static readonly DateTimeOffset Noon = new(2026, 12, 18, 12, 0, 0, TimeSpan.Zero);

    [Test]
    public void Loops_that_fail_for_one_reason_share_a_line()
    {
        using var output = new StringWriter();
        LoopReport[] loops = [.. "one two three".Split(' ').Select(name => new LoopReport { Name = $"watch {name}", LastError = "no leader", FailingSince = DateTimeOffset.UnixEpoch })];
        Write(Terminal.Open(isRedirected: true, output), Report() with { Loops = loops });
        Assert.That(output.ToString(), Does.Contain("cannot watch one, nor do 2 other tasks, since 1970-01-01 00:00:00Z: no leader").And.Not.Contain("watch two"));
    }

    [Test]
    public void A_pipe_gets_a_line_a_node_without_colours()
    {
        var output = new StringWriter();
        Write(Terminal.Open(isRedirected: true, output), Report());

        var lines = output.ToString().Split('\n');
        Assert.That(output.ToString(), Does.Not.Contain(Escape));
        Assert.That(lines.Count(line => line.StartsWith("node", StringComparison.Ordinal)), Is.EqualTo(4));
        string[] expected =
            ["node2", "down", "192.168.100.102:65535", "12345678", "12345679", "17", "999.0", "GiB", "0.1", "s", "ago"];
        var second = lines.Single(line => line.StartsWith("node2", StringComparison.Ordinal));
        Assert.That(second.Split(' ', StringSplitOptions.RemoveEmptyEntries), Is.EqualTo(expected));
    }

    [Test]
    public void A_terminal_of_80_columns_shows_a_node_on_one_line()
    {
        var output = new StringWriter();
        var console = Terminal.Open(isRedirected: true, output);
        console.Profile.Width = 80;
        Write(console, Report() with { Volumes = [Volume("127.0.0.1:65535")] });

        var lines = output.ToString().Split('\n').Select(line => line.TrimEnd());
        var nodes = lines.Where(line => line.StartsWith("node", StringComparison.Ordinal)).ToArray();
        Assert.That(nodes, Has.Length.EqualTo(4));
        Assert.That(nodes[0], Does.EndWith("replied"));
        Assert.That(nodes[1..], Is.All.EndsWith("ago"));
    }

    [Test]
    public void Certificates_that_end_soon_or_have_ended_are_told_of_and_no_others()
    {
        var now = new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
        var output = new StringWriter();
        Write(Terminal.Open(isRedirected: true, output), Report() with
        {
            Certificates =
            [
                Certificate(LinkRole.Gateway, "gw1", TimeSpan.FromDays(29.5), now), Certificate(LinkRole.Node, "n1", TimeSpan.FromDays(-1), now),
                Certificate(LinkRole.Node, "n2", TimeSpan.FromDays(31), now), Certificate(LinkRole.Node, "n3", TimeSpan.FromDays(2), now),
            ],
        });

        Assert.That(
            output.ToString().Split('\n').Where(line => line.StartsWith("certificate", StringComparison.Ordinal)),
            Is.EqualTo(new[]
            {
                "certificate of gateway gw1 expires 2026-03-31 00:00:00Z, in 29 days",
                "certificate of node n1 expired 2026-02-28 12:00:00Z, as presented when the link was opened",
                "certificate of node n3 expires 2026-03-03 12:00:00Z, in 2 days, as presented when the link was opened",
            }));
    }

    [TestCase("10.0.0.50:2049", "10.0.0.50:/files, 10.0.0.50:/projects", "tcp,port=2049,mountport=2049")]
    [TestCase("[fd00::50]:2049", "[fd00::50]:/files, [fd00::50]:/projects", "tcp6,port=2049,mountport=2049")]
    [TestCase("nas.example:2050", "nas.example:/files, nas.example:/projects with port=2050,mountport=2050", "tcp,port=2050,mountport=2050")]
    [TestCase(null, null, null)]
    public void A_volume_says_where_clients_mount_it(string? address, string? expected, string? options)
    {
        var volume = Volume("127.0.0.1:7001") with { Address = address, Exports = ["/files", "/projects"] };
        var output = new StringWriter();
        Write(Terminal.Open(isRedirected: true, output), Report() with { Volumes = [volume] });

        Assert.That(MountText.Place(volume), Is.EqualTo(expected));
        Assert.That(
            output.ToString().Split('\n').Where(line => line.StartsWith("  mount ", StringComparison.Ordinal)),
            Is.EqualTo(expected?.Split(' ')[..2].Select(place => $"  mount -t nfs -o vers=3,proto={options},nolock {place.TrimEnd(',')} /mnt") ?? []));
    }

    [Test]
    public void A_standby_does_not_look_like_an_empty_volume()
    {
        var volume = Volume("127.0.0.1:7001") with
        {
            Role = "standby",
            State = "standby",
            Owner = "gw2",
            Address = "10.0.0.2:2049",
            Exports = ["/files"],
            AvailableBytes = 0,
            TotalBytes = 0,
            OwedSlices = 0,
        };
        var text = Text(volume);
        Assert.That(text, Does.Contain("gateway gw2 serves it").And.Contain(" 10.0.0.2:/files /mnt"));
        Assert.That(text, Does.Not.Contain("available").And.Not.Contain("GiB"));
    }

    [Test]
    public void A_volume_that_nobody_serves_says_what_it_waits_for_and_not_what_to_mount()
    {
        var node = Node("n2", "down", "127.0.0.1:7002") with { Problem = "Cluster: the secrets of the two differ" };
        var volume = Volume("127.0.0.1:7001") with
        {
            Role = "taking",
            Address = "10.0.0.50:2049",
            Exports = ["/files"],
            Waits = "a majority of its 3 nodes",
            Nodes = [node],
        };
        var text = Text(volume);
        Assert.That(text, Does.Contain("not served, waiting for a majority of its 3 nodes"));
        Assert.That(text, Does.Contain("n2 is unreachable (Cluster: the secrets of the two differ)"));
        Assert.That(text, Does.Not.Contain("mount "));
    }

    [Test]
    public void Of_a_file_each_node_is_named_with_what_it_has()
    {
        var content = new FileReport
        {
            Type = "file",
            Bytes = 5,
            Sha256 = "2cf2",
            Equal = false,
            Copies = [new("n1", "equal", "2cf2"), new("n2", "differs", null), new("w1", "witness", null)],
        };
        var output = new StringWriter();
        VerifyTables.Write(Terminal.Open(isRedirected: true, output), new VerifyReport
        {
            Clean = false,
            SlicesChecked = 0,
            EntriesChecked = 7,
            BytesRead = 0,
            Differences = [new DifferenceReport("n2", "entry 5", "is damaged")],
            FilesChecked = 1,
            File = content,
        });

        string[] expected =
        [
            "n2 entry 5: is damaged", "file, 5 bytes, SHA-256 2cf2", "  n1: 2cf2", "  n2: differs", "  w1: keeps no content (witness)",
            "not equal on all nodes", "differences found",
        ];
        Assert.That(output.ToString().Split('\n')[1..^1], Is.EqualTo(expected));
    }

    private static string Text(VolumeReport volume)
    {
        var output = new StringWriter();
        StatusTables.Write(Terminal.Open(isRedirected: true, output), volume);
        return output.ToString();
    }

    [Test]
    public void A_missing_backup_is_named_unless_no_gateway_can_know()
    {
        Assert.That(TextOf(Report()), Does.Not.Contain("backup"));
        Assert.That(TextOf(Report(), Report() with { Backups = [] }), Does.Contain("\nno backup; to add one: nasgate backup add LOCATION\n"));
    }

    [Test]
    public void A_backup_is_as_old_as_the_oldest_volume_of_any_gateway()
    {
        var files = new BackupProgress { Volume = "files", CompleteAt = Noon, CheckedAt = Noon.AddDays(-1), UnsentBytes = 1L << 30 };
        var more = files with { Volume = "more", CompleteAt = Noon.AddMinutes(-1) };
        Assert.That(
            TextOf(Report(), Serving(files, "more"), Serving(more, "files")),
            Does.Contain("\nbackup usb: complete as of 2026-12-18T11:59:00Z, 2.0 GiB to send, checked on 2026-12-17, not locked\n").And.Not.Contain("no backup"));
        Assert.That(TextOf(Report(), Serving(files, "more")), Does.Contain("backup usb: unknown for more, "), "its owner is older, or silent");
        Assert.That(TextOf(Serving(more with { Volume = "files" }), Serving(files)), Does.Contain("as of 2026-12-18T12:00:00Z, 1.0 GiB"), "a takeover");
    }

    [Test]
    public void The_trouble_of_a_backup_is_printed_as_plain_text()
    {
        var files = new BackupProgress { Volume = "files", IsLate = true };
        Assert.That(
            TextOf(Serving(files with { Problem = $"[red]full{Escape}[2J" })),
            Does.Contain("backup usb: not complete yet, not checked yet, not locked, LATE, FAILS: [red]full").And.Not.Contain(Escape));
        Assert.That(TextOf(Serving(files with { CheckProblem = "no listing" })), Does.Contain("cannot be checked: no listing"));
    }

    [Test]
    public void A_restored_site_names_the_volumes_of_all_gateways_that_need_the_backup([Values] bool isRehearsal)
    {
        var text = TextOf(Restoring(new("files", null)), Report(), Restoring(new("more", "the disk is away")));
        Assert.That(text, Does.Contain("volume files still needs the backup").And.Match("volume more still needs the backup.*\n  the backup cannot be read: the disk is away"));
        Assert.That((text.Contains("nasgate backup resume"), text.Contains("no backup")), Is.EqualTo((isRehearsal, !isRehearsal)));

        StatusReport Restoring(RestoredVolumeReport volume) => Report() with { Backups = [], RestoredSite = new(isRehearsal, [volume]) };
    }

    private static StatusReport Serving(BackupProgress volume, params string[] others) =>
        Report() with { Backups = [new BackupReport { Name = "usb", Location = "/mnt/usb", Volumes = [volume], UnknownVolumes = others }] };

    private static string TextOf(params StatusReport[] gateways)
    {
        using var output = new StringWriter();
        var cluster = ClusterStatus.Of(gateways.Select((status, at) => new GatewayReport($"g{at}", null, "", status, [])), []);
        StatusTables.Write(Terminal.Open(isRedirected: true, output), gateways[0], cluster);
        return output.ToString();
    }

    private static CertificateReport Certificate(LinkRole role, string name, TimeSpan left, DateTimeOffset now) =>
        CertificateReport.Of(new CertificateTerm(new LinkIdentity(Guid.Empty, role, name), now.AddYears(-1), now + left), now);

    private static void Write(IAnsiConsole console, StatusReport own) =>
        StatusTables.Write(console, own, ClusterStatus.Of([new GatewayReport("", null, "", own, [])], []));

    private static StatusReport Report() => new()
    {
        ClusterId = "69637ece-ad8f-b34b-1053-139bcb46643c",
        UptimeSeconds = 3,
        ResidentBytes = 1 << 28,
        Volumes = [Volume("192.168.100.102:65535")],
        Clients = new ClientsReport { Connections = 2, Mounts = ["127.0.0.1:/files"] },
        Rates = new RatesReport { Requests = 10, ReadBytes = 5, WrittenBytes = 7 },
    };

    private static VolumeReport Volume(string address) => new()
    {
        Name = "files",
        Epoch = 4,
        State = "serving",
        CommittedIndex = 12345679,
        AppliedIndex = 12345679,
        CheckpointIndex = 12000000,
        AvailableBytes = 1L << 40,
        TotalBytes = 2L << 40,
        OwedSlices = 17,
        DamageFound = 1,
        DamageRepaired = 1,
        LeaseRemainingSeconds = 4,
        Nodes = [Node("node1", "up", address), Node("node2", "down", address), Node("node3", "up", address)],
    };

    private static NodeReport Node(string id, string state, string address) => new()
    {
        Id = id,
        Address = address,
        State = state,
        MatchIndex = 12345678,
        CommittedIndex = 12345679,
        OwedSlices = 17,
        LastAnswerSeconds = 0.1,
        AvailableBytes = 999L << 30,
        DamageFound = 0,
        DamageRepaired = 0,
    };
}
