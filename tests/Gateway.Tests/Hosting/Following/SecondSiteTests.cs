using System.Net.Sockets;
using Gateway.Cli;
using Gateway.Cluster.Backups;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Wire;
using Gateway.Replication.Backups;
using Gateway.SmbClient;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Hosting.Following;

public sealed class SecondSiteTests : SecondSiteFixture
{
    private const uint Reads = 0x120089;

    [Test]
    public async Task It_serves_files_to_the_backed_up_users_refuses_changes_and_leaves_the_target_as_it_is()
    {
        await using (Up()) await BackUpAsync();
        var before = ListObjects(Usb);

        await using (await ServeAsync())
        {
            Assert.That(Printed.ToString(), Does.Contain("Volume files as of 20").And.Contain("127.0.0.1:/files /mnt").And.Contain("username=ann"));
            using var share = await MountSiteAsync();
            using var session = LogOn();
            foreach (var size in new[] { 100, 200_000, 500_000 })
            {
                Assert.That(Read(share, Find(share, $"f{size}")), Is.EqualTo(Content("files", size)));
                Assert.That(session.ReadAll($"f{size}", (uint)size), Is.EqualTo(Content("files", size)));
            }

            var file = Find(share, "f100");
            Nfs3Status[] refusals =
            [
                share.Write(file, 0, [1], Nfs3Stability.Unstable).Status, share.Write(file, 0, [1], Nfs3Stability.FileSync).Status, share.Create(share.Root, "new").Status,
                share.MkDir(share.Root, "new").Status, share.Remove(share.Root, "f100").Status, share.Rename(share.Root, "f100", "other").Status,
            ];
            Assert.That(refusals, Is.All.EqualTo(Nfs3Status.ReadOnly));
            Assert.That(() => session.WriteAll("f100", [1]), Throws.TypeOf<SmbStatusException>());
            Assert.That(() => session.WriteAll("new", [1]), Throws.TypeOf<SmbStatusException>());
            Assert.That(session.Ask(Smb2Command.Lock, Bodies.Lock(session.CreateFile("f100", Reads, 1), (0UL, 10UL, 0x11u))).Status, Is.EqualTo(NtStatus.Success));
            Assert.That(() => LogOn(password: "wrong"), Throws.TypeOf<SmbStatusException>().With.Property("Status").EqualTo(NtStatus.LogonFailure));
            await AwaitPollAsync();
        }

        Assert.That(ListObjects(Usb), Is.EqualTo(before));
    }

    [Test]
    public async Task Other_commands_say_what_its_directory_is()
    {
        await using (Up()) await BackUpAsync();
        await (await ServeAsync()).DisposeAsync();
        var line = $"nasgate: {Caches} has the caches of nasgate backup serve, which takes no commands: see its log in {Caches}/logs\n";

        foreach (var command in (string[])["status", "backup list", "user list", "volume list"])
            Assert.That(await RunAsync(ExitCode.Failure, $"{command} --http-port {HttpPort}", data: Caches), Is.EqualTo(line), command);
        Assert.That(await RunAsync(ExitCode.Usage, $"up {SitePorts} --http-port {HttpPort}", data: Caches), Does.Contain("nasgate backup restore"));
        Assert.That(Directory.GetFileSystemEntries(Caches).Select(Path.GetFileName), Is.EquivalentTo(["logs", "second-site"]));
    }

    [Test]
    public async Task Clients_keep_their_handles_and_see_the_changes_of_a_chain_and_of_the_next()
    {
        await using var first = Up();
        await BackUpAsync();
        await using var site = await ServeAsync();
        using var original = await MountAsync();
        using var share = await MountSiteAsync();
        using var session = LogOn();
        var (file, gone) = (Find(share, "f200000"), Find(share, "f100"));
        var open = session.CreateFile("f200000", Reads, 1, oplock: 0xFF, contexts: Bodies.LeaseContext(TestContext.CurrentContext.Random.NextGuid(), 3));
        var watch = session.Send(Smb2Command.ChangeNotify, Bodies.ChangeNotify(session.CreateFile("", 0x1200A9, 1, 1), 0x1F));
        session.AwaitInterim(watch);

        Write(original, "f200000", Content("second", 200_000));
        original.Remove(original.Root, "f100");
        await SyncAsync();
        await AwaitContentAsync(share, file, Content("second", 200_000));
        await Eventually.HoldsAsync(() => share.GetAttributes(gone).Status == Nfs3Status.Stale);
        Assert.That(session.Await(watch).Status, Is.EqualTo(NtStatus.NotifyEnumDir));
        Assert.That(session.AwaitNotification().IsNotification, "The lease is broken.");
        Assert.That(session.ReadFile(open, 0, 200_000), Is.EqualTo(Content("second", 200_000)));

        await BeginChainAsync();
        Write(original, "f200000", Content("third", 200_000));
        await SyncAsync();
        await AwaitContentAsync(share, file, Content("third", 200_000));
        Assert.That(session.ReadFile(open, 0, 200_000), Is.EqualTo(Content("third", 200_000)));
        Assert.That(Read(share, Find(share, "f500000")), Is.EqualTo(Content("files", 500_000)));
        await Eventually.HoldsAsync(() => Directory.GetDirectories(Directory.GetDirectories(Path.Join(Caches, "second-site")).Single()) is [var rows] && rows.EndsWith('b'));
    }

    [Test]
    public async Task It_follows_a_site_that_was_restored_from_an_earlier_time()
    {
        DateTimeOffset early;
        await using (Up())
        {
            await BackUpAsync();
            early = await PassSecondAsync();
            using var original = await MountAsync();
            Write(original, "f200000", Content("abandoned", 200_000));
            await SyncAsync();
        }

        await using var site = await ServeAsync();
        Nfs3Handle file;
        using (var share = await MountSiteAsync()) Assert.That(Read(share, file = Find(share, "f200000")), Is.EqualTo(Content("abandoned", 200_000)));

        Lose("");
        await RunAsync(ExitCode.Success, $"backup restore {Usb} --key-file {KeyFile} --at {early:yyyy-MM-ddTHH:mm:ss}Z");
        await using var restored = Up();
        await CompareFilesAsync();
        await CallAsync("backup resume --yes");
        await SyncAsync();
        await Eventually.HoldsAsync(() => ReadLog().Split("Serving volume files").Length > 2);
        using var again = await MountSiteAsync();
        await AwaitContentAsync(again, file, Content("files", 200_000));
    }

    [Test]
    public async Task With_a_time_it_stays_there()
    {
        await using var first = Up();
        await BackUpAsync();
        var early = await PassSecondAsync();
        using var original = await MountAsync();
        Write(original, "f200000", Content("later", 200_000));
        await SyncAsync();

        await using var site = await ServeAsync(new PointChoice(early));
        Write(original, "new", [1]);
        await SyncAsync();
        await AwaitPollAsync();
        using var share = await MountSiteAsync();
        Assert.That(Read(share, Find(share, "f200000")), Is.EqualTo(Content("files", 200_000)));
        Assert.That(share.Lookup(share.Root, "new").Status, Is.EqualTo(Nfs3Status.NoEntry));
        Assert.That(Printed.ToString(), Does.Contain("It stays at this time."));
    }

    [Test]
    public async Task At_an_earlier_time_it_admits_no_user_who_was_removed_since()
    {
        await using var first = Up();
        await BackUpAsync();
        await CallAsync("user add bob --password-stdin", Password);
        await SyncAsync();
        var early = await PassSecondAsync();
        await CallAsync("user remove bob");
        await SyncAsync();

        await using var site = await ServeAsync(new PointChoice(early));
        Assert.That((CanLogOn("ann"), CanLogOn("bob")), Is.EqualTo((true, false)));
        Assert.That(Printed.ToString(), Does.Contain("left out: bob"));
    }

    [Test]
    public async Task At_an_earlier_time_a_share_admits_nobody_who_was_taken_off_it_since()
    {
        await using var first = Up();
        await BackUpAsync();
        await CallAsync("user add bob --password-stdin", Password);
        await CallAsync("share add accounts --write ann --write bob");
        using var original = await MountAsync();
        original.Write(original.Create(Find(original, "accounts"), "pay").Handle!.Value, 0, [1, 2, 3], Nfs3Stability.FileSync);
        await SyncAsync();
        var early = await PassSecondAsync();
        await CallAsync("share set accounts --remove bob --yes");
        await SyncAsync();

        await using var site = await ServeAsync(new PointChoice(early));
        using var ann = LogOn();
        using var bob = LogOn("bob");
        Assert.That(ann.ReadAll(@"accounts\pay", 3), Has.Length.EqualTo(3));
        Assert.That(() => bob.ReadAll(@"accounts\pay", 3), Throws.TypeOf<SmbStatusException>().With.Property("Status").EqualTo(NtStatus.AccessDenied));
        Assert.That(Printed.ToString(), Does.Contain("lost access to /accounts"));
    }

    [Test]
    public async Task At_an_earlier_time_access_also_ends_while_it_runs([Values(null, "files")] string? volume)
    {
        await using var first = Up();
        await BackUpAsync();
        foreach (var user in (string[])["bob", "eve"]) await CallAsync($"user add {user} --password-stdin", Password);
        await CallAsync("share add accounts --write ann --write bob");
        await CallAsync("share add other --write ann");
        using var original = await MountAsync();
        original.Write(original.Create(Find(original, "accounts"), "pay").Handle!.Value, 0, [1, 2, 3], Nfs3Stability.FileSync);
        await SyncAsync();
        await using var site = await ServeAsync(new PointChoice(await PassSecondAsync(), volume));
        Assert.That((ReadsPay("bob"), CanLogOn("eve")), Is.EqualTo((true, true)));

        await CallAsync("user add joe --password-stdin", Password);
        await CallAsync("user remove eve");
        await SyncAsync();
        await Eventually.HoldsAsync(() => !CanLogOn("eve"));
        Assert.That((ReadsPay("bob"), CanLogOn("joe")), Is.EqualTo((true, false)));

        await CallAsync("share set accounts --remove bob --yes");
        await SyncAsync();
        await Eventually.HoldsAsync(() => !ReadsPay("bob") && ReadsPay("ann"));
        Assert.That((ReadsPay("bob"), CanLogOn("bob")), Is.EqualTo((false, true)));

        await CallAsync("share remove accounts");
        original.Remove(Find(original, "accounts"), "pay");
        Assert.That(original.RemoveDirectory(original.Root, "accounts").Status, Is.EqualTo(Nfs3Status.Ok));
        await SyncAsync();
        await Eventually.HoldsAsync(() => !CanLogOn(share: "accounts") && ReadsPay("ann"));
        Assert.That(ReadsPay("bob"), Is.False, "The folder was deleted since.");

        // A point that takes nobody off a share does not disturb the clients.
        using var ann = LogOn();
        await CallAsync("user disable bob");
        await SyncAsync();
        await Eventually.HoldsAsync(() => !CanLogOn("bob"));
        Assert.That(ann.ReadAll(@"accounts\pay", 3), Has.Length.EqualTo(3));

        bool ReadsPay(string user)
        {
            try
            {
                using var session = LogOn(user);
                return session.ReadAll(@"accounts\pay", 3).Length == 3;
            }
            catch (Exception error) when (error is SmbStatusException or IOException or SocketException)
            {
                return false;
            }
        }
    }

    [Test]
    public async Task At_an_earlier_time_it_keeps_no_later_rows_if_the_first_site_is_gone()
    {
        DateTimeOffset early;
        await using (Up())
        {
            await BackUpAsync();
            early = await PassSecondAsync();
            await CallAsync("user remove ann");
            await SyncAsync();
        }

        await using var site = await ServeAsync(new PointChoice(early));
        var read = Source.PointReads;
        await AwaitPollAsync();
        await AwaitPollAsync();
        Assert.That((Directory.GetDirectories(Path.Join(Caches, "second-site")).Length, CanLogOn()), Is.EqualTo((1, false)));
        Assert.That(Source.PointReads, Is.EqualTo(read), "A poll reads no point again.");
    }

    [Test]
    public async Task It_has_snapshots_and_history_also_those_that_come_later()
    {
        await using var first = Up();
        await BackUpAsync();
        await CallAsync("snapshot add monday");
        using var original = await MountAsync();
        Write(original, "f200000", Content("tuesday", 200_000));
        var tuesday = await PassSecondAsync();
        original.Remove(original.Root, "f500000");
        await SyncAsync();
        await using var site = await ServeAsync();
        using var share = await MountSiteAsync();
        Assert.That(Read(share, Find(share, ".snapshots/monday/f200000")), Is.EqualTo(Content("files", 200_000)));
        Assert.That(Read(share, Find(share, ".snapshots/deleted/f500000")), Is.EqualTo(Content("files", 500_000)));

        Write(original, "f200000", Content("wednesday", 200_000));
        await CallAsync("snapshot add wednesday");
        Write(original, "f200000", Content("friday", 200_000));
        await SyncAsync();
        await AwaitContentAsync(share, Find(share, "f200000"), Content("friday", 200_000));
        using var session = LogOn();
        Assert.That(session.ReadAll(@".snapshots\wednesday\f200000", 200_000), Is.EqualTo(Content("wednesday", 200_000)));
        Assert.That(Read(share, Find(share, $".snapshots/{tuesday:yyyy-MM-ddTHH:mm:ss}Z/f200000")), Is.EqualTo(Content("tuesday", 200_000)));
    }

    [Test]
    public async Task Access_that_the_first_site_takes_away_ends_here()
    {
        await using var first = Up();
        await BackUpAsync();
        await CallAsync("user add bob --password-stdin", Password);
        await SyncAsync();
        await using var site = await ServeAsync();
        using var share = await MountSiteAsync();
        using var bob = LogOn("bob");
        var (file, open) = (Find(share, "f100"), bob.CreateFile("f100", Reads, 1));

        await CallAsync("user passwd ann --password-stdin", "another-password");
        await CallAsync("user disable bob");
        await CallAsync("export set /files --client 10.9.9.9");
        await SyncAsync();
        await Eventually.HoldsAsync(() => Read(share, file) is null);
        Assert.That(TryMountSite(), Is.Null);
        Assert.That(new[] { CanLogOn(), CanLogOn("bob"), CanLogOn(password: "another-password") }, Is.EqualTo([false, false, true]));
        Assert.That(() => bob.ReadFile(open, 0, 100), Throws.InstanceOf<IOException>());

        await CallAsync("share add other");
        await CallAsync("share remove files");
        await SyncAsync();
        await Eventually.HoldsAsync(() => !CanLogOn(password: "another-password"));
        Assert.That(CanLogOn(password: "another-password", share: "other"));
    }

    [Test]
    public async Task The_first_list_of_a_share_limits_who_reads_its_files()
    {
        await using var first = Up();
        await BackUpAsync();
        using var original = await MountAsync();
        var directory = original.MkDir(original.Root, "hr").Handle!.Value;
        original.Write(original.Create(directory, "pay").Handle!.Value, 0, [1, 2, 3], Nfs3Stability.FileSync);
        await CallAsync("user add bob --password-stdin", Password);
        await SyncAsync();
        await using var site = await ServeAsync();
        using var bob = LogOn("bob");
        Assert.That(bob.ReadAll(@"hr\pay", 3), Has.Length.EqualTo(3));

        await CallAsync("share add hr --directory hr --write ann");
        await SyncAsync();
        await Eventually.HoldsAsync(() => CanLogOn(share: "hr"));
        using var ann = LogOn(share: "hr");
        Assert.That(ann.ReadAll("pay", 3), Has.Length.EqualTo(3));
        Assert.That(() => bob.ReadAll(@"hr\pay", 3), Throws.TypeOf<SmbStatusException>());
    }

    [Test]
    public async Task Locks_of_the_first_site_do_not_apply_and_only_shared_ones_are_granted()
    {
        await using var first = Up();
        await BackUpAsync();
        using var original = await MountAsync();
        Assert.That(Lock(original, "f100", isExclusive: true), Is.EqualTo(Nlm4Status.Granted));
        Write(original, "later", [1]);
        await SyncAsync();

        await using var site = await ServeAsync();
        using var share = await MountSiteAsync();
        using var session = LogOn();
        Assert.That(session.ReadAll("f100", 100), Is.EqualTo(Content("files", 100)));
        Assert.That(Lock(share, "f100", isExclusive: false), Is.EqualTo(Nlm4Status.Granted));
        Assert.That(Lock(share, "f100", isExclusive: true), Is.EqualTo(Nlm4Status.ReadOnlyFileSystem));
    }

    [Test]
    public async Task Volumes_come_stop_and_go()
    {
        await using var first = Up();
        await BackUpAsync();
        await using (await ServeAsync())
        {
            await CallAsync("volume add hr");
            await WriteFilesAsync("hr");
            await SyncAsync();
            using var share = await MountSiteAsync("/hr");
            await Eventually.HoldsAsync(() => share.Lookup(share.Root, "f500000").Status == Nfs3Status.Ok);
            var file = Find(share, "f500000");
            await AwaitContentAsync(share, file, Content("hr", 500_000));
            Assert.That(CanLogOn(share: "hr"));

            await CallAsync("volume stop hr --force");
            await SyncAsync();
            await Eventually.HoldsAsync(() => Read(share, file) is null && !CanLogOn(share: "hr"));

            await CallAsync("volume remove hr --yes");
            await SyncAsync();
            await Eventually.HoldsAsync(() => Directory.GetDirectories(Path.Join(Caches, "second-site")).Length == 1);
            Assert.That(TryMountSite("/hr"), Is.Null);
        }

        await using (await ServeAsync()) Assert.That(Printed.ToString(), Does.Contain("Volume files").And.Not.Contain("hr"));
    }

    [Test]
    public async Task While_the_target_is_unplugged_names_are_served_and_reads_of_content_wait()
    {
        await using (Up()) await BackUpAsync();
        await using var site = await ServeWithoutContentAsync();
        using var share = await MountSiteAsync();
        Directory.Move(Usb, $"{Usb}-away");
        await AwaitLogAsync("is away");

        var file = Find(share, "f500000");
        var reading = Task.Run(() => AwaitContentAsync(share, file, Content("files", 500_000)));
        await AwaitPollAsync();
        Assert.That(reading.IsCompleted, Is.False);

        Directory.Move($"{Usb}-away", Usb);
        await reading;
        await AwaitLogAsync("answers again");
        Assert.That(ReadLog().Split(" WRN "), Has.Length.EqualTo(2), ReadLog);
    }

    [Test]
    public async Task Altered_content_is_an_error()
    {
        await using (Up()) await BackUpAsync();
        await using var site = await ServeWithoutContentAsync();
        foreach (var pack in Directory.GetFiles(Usb, "*", SearchOption.AllDirectories).Where(file => file.Contains("/packs/", StringComparison.Ordinal)))
            await File.WriteAllBytesAsync(pack, new byte[new FileInfo(pack).Length]);

        using var share = await MountSiteAsync();
        Assert.That(share.Read(Find(share, "f500000"), 0, 1000).Status, Is.EqualTo(Nfs3Status.IO));
        await AwaitLogAsync("is missing or damaged");
    }

    [Test]
    public async Task A_restart_does_not_fetch_the_rows_again()
    {
        await using (Up()) await BackUpAsync();
        await (await ServeAsync()).DisposeAsync();
        Assert.That(Source.ReadBytes, Is.Positive);

        await using var site = await ServeAsync();
        Assert.That(Source.ReadBytes, Is.Zero);
        using var share = await MountSiteAsync();
        Assert.That(Read(share, Find(share, "f500000")), Is.EqualTo(Content("files", 500_000)));
    }

    [Test]
    public async Task The_command_refuses_what_could_change_a_backup_and_serves_otherwise()
    {
        await using (Up()) await BackUpAsync();
        var (serve, before) = ($"backup serve {Usb} --key-file {KeyFile} {SitePorts}", ListObjects(Usb));
        File.CreateSymbolicLink(Path.Join(Elsewhere, "link"), Usb);

        Assert.That(await FailAsync(serve), Does.Contain("--data is required"));
        Assert.That(await FailAsync($"{serve} --data {Usb}/caches"), Does.Contain("--data must be outside"));
        Assert.That(await FailAsync($"{serve} --data {Caches} --mirror {Elsewhere}/link"), Does.Contain("--mirror must be outside"));
        Assert.That(await FailAsync($"{serve} --data {Caches} --mirror {Data}"), Does.Contain("is not empty"));
        Assert.That(await FailAsync($"{serve} --data {Caches} --mirror {Mirror} --at 1h"), Does.Contain("takes no --at"));
        Assert.That(await FailAsync($"{serve} --data {Caches} --at 2001-01-01"), Does.Contain("has no whole point"));
        Assert.That(await FailAsync($"{serve} --data {Caches} --volume hr"), Does.Contain("has no volume 'hr'"));
        Assert.That(ListObjects(Usb), Is.EqualTo(before));

        var words = $"{serve} --data {Caches} --volume files".Split(' ');
        await using var site = await StartAsync(stop => Commands.Root(_ => null).Parse(words).InvokeAsync(new() { ProcessTerminationTimeout = null }, stop));
        using var session = LogOn();
        Assert.That(session.ReadAll("f100", 100), Is.EqualTo(Content("files", 100)));
        Assert.That(await FailAsync($"{serve} --data {Caches}"), Does.Contain("is in use"));
    }

    private static async Task<string> FailAsync(string command)
    {
        using var printed = new StringWriter();
        Assert.That(await TestConsole.RunAsync(() => CommandLine.RunAsync(command.Split(' '), _ => null), printed), Is.Not.Zero);
        return printed.ToString();
    }

    private static Nlm4Status Lock(NfsShare share, string name, bool isExclusive)
    {
        var range = new Nlm4Lock { CallerName = "client"u8.ToArray(), Handle = Find(share, name).Span.ToArray(), OwnerHandle = "1"u8.ToArray(), Svid = 1, Offset = 0, Length = 0 };
        var writer = share.Connection.BeginCall(share.NextXid(), Nlm4Protocol.Program, Nlm4Protocol.Version, (uint)Nlm4Procedure.Lock, out var start);
        new Nlm4LockArgs { Cookie = "c"u8.ToArray(), Block = false, Exclusive = isExclusive, Lock = range, Reclaim = false, State = 3 }.Write(writer);
        share.Connection.EndCall(start);
        var record = share.Connection.Receive();
        Assert.That(RpcReplyHeader.TryParse(record, out var header));
        Assert.That(Nlm4Result.TryParse(record[header.HeaderBytes..], out var result));
        return result.Status;
    }

    /// <summary>Returns a whole second that is after all changes so far, and before all later ones.</summary>
    private static async Task<DateTimeOffset> PassSecondAsync()
    {
        var second = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1;
        await Eventually.HoldsAsync(() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() > second);
        return DateTimeOffset.FromUnixTimeSeconds(second);
    }

    // The first start has the packs of the base in memory, with the content in them.
    private async Task<Server> ServeWithoutContentAsync()
    {
        await (await ServeAsync()).DisposeAsync();
        return await ServeAsync();
    }

    // The writer begins a chain when a check finds damage.
    private async Task BeginChainAsync()
    {
        File.Delete(Directory.GetFiles(Usb, "*", SearchOption.AllDirectories).Where(file => file.Contains("/packs/", StringComparison.Ordinal)).Min(StringComparer.Ordinal)!);
        await RunAsync(ExitCode.Failure, $"backup verify --all --http-port {HttpPort}");
        await SyncAsync();
        var backup = await Backup.OpenAsync(new DirectoryTarget(Usb), RecoveryKey.Parse(await File.ReadAllTextAsync(KeyFile)), default);
        Assert.That((await new PointChoice().ListAsync(backup, default)).Single().Chains, Has.Count.GreaterThan(1));
    }
}
