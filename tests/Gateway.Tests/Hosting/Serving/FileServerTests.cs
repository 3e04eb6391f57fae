using System.Net;
using System.Net.NetworkInformation;
using Gateway.EtcdServer;
using Gateway.FileSystem;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Nfs.Exports;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Smb2;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Store;
using Gateway.Settings;
using Gateway.SmbClient;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting.Serving;

/// <summary>Volumes that a gateway acquires and loses, as clients of both protocols see it.</summary>
public sealed class FileServerTests
{
    private const string User = "alice";
    private const string Password = "Pass1word!";

    private readonly Dictionary<string, MemoryVolumeStore> _stores = [];
    private ControlDirectory _control = null!;
    private FileServer _server = null!;
    private int _clients;

    [SetUp]
    public async Task SetUp()
    {
        _control = new ControlDirectory();
        var users = _control.Users();
        await users.AddAsync(new NewUser(User, Password), default);
        foreach (var volume in new[] { "files", "more" }) _stores[volume] = new MemoryVolumeStore();
        var options = LocalGateway.Options() with
        {
            KeepsHistory = true,
            Exports = [ExportOptions.Default("files"), ExportOptions.Default("more")],
            Smb = new SmbOptions
            {
                Port = FreePort.Find(),
                Shares = [new ShareOptions { Name = "files" }, new ShareOptions { Name = "more", Volume = "more" }],
            },
        };
        _server = new FileServer(options, ControlDirectory.Secret(), users, TimeProvider.System, NullLoggerFactory.Instance);
    }

    [TearDown]
    public async Task TearDown()
    {
        await _server.DisposeAsync();
        _control.Dispose();
        foreach (var store in _stores.Values) Assert.That(store.OpenSnapshots, Is.Zero, "a snapshot was left open");
    }

    [Test]
    public async Task Ports_are_open_while_a_volume_is_served()
    {
        Assert.That(_server.Protocols, Is.Null);
        await OpenAsync("files");
        var nfs = _server.Protocols!.NfsAddress;
        using (var share = Mount("/files", nfs))
            Assert.That(share.GetAttributes(share.Root).Status, Is.EqualTo(Nfs3Status.Ok));

        await _server.CloseAsync("files", inGoodOrder: true);
        Assert.That(_server.Protocols, Is.Null);
        Assert.That(() => Mount("/files", nfs), Throws.InstanceOf<System.Net.Sockets.SocketException>());
    }

    [Test]
    public async Task In_a_clean_stop_connections_stay_open_until_the_address_could_be_released()
    {
        await OpenAsync("files");
        using var share = Mount("/files");
        using var smb = OpenSmb("files");
        var ports = _server.Ports().ToList();
        var established = 0;
        await _server.CloseAsync("files", inGoodOrder: true, () =>
        {
            established = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
                .Where(connection => connection.State == TcpState.Established).Select(connection => connection.LocalEndPoint.Port)
                .Intersect(ports).Count();
            return Task.CompletedTask;
        });

        Assert.That(established, Is.EqualTo(2), "ports with a connection");
        AssertCutOff(() => share.GetAttributes(share.Root));
        AssertCutOff(() => smb.Ask(Smb2Command.Echo, Bodies.Empty()));
    }

    [Test]
    public async Task The_past_is_kept_until_somebody_switches_it_off()
    {
        await OpenAsync("files");
        var history = _server.Find("files")!.History!;
        Assert.That(history.IsKept);
        Assert.That(await history.KeepAsync(null), Is.EqualTo(FileStatus.Ok));

        await _server.CloseAsync("files", inGoodOrder: true);
        await OpenAsync("files");
        Assert.That(_server.Find("files")!.History!.IsKept, Is.False);
    }

    [Test]
    public async Task A_file_is_there_again_when_its_volume_comes_back()
    {
        await OpenAsync("files");
        Nfs3Handle handle;
        using (var share = Mount("/files"))
        {
            handle = share.Create(share.Root, "f").Handle!.Value;
            share.Write(handle, 0, "content"u8, Nfs3Stability.Unstable);
        }

        await _server.CloseAsync("files", inGoodOrder: true);
        await OpenAsync("files");
        using var again = Mount("/files");
        Assert.That(again.Read(handle, 0, 100).Content.ToArray(), Is.EqualTo("content"u8.ToArray()));
    }

    [Test]
    public async Task Clients_of_a_volume_that_leaves_lose_their_connections_and_others_go_on()
    {
        await OpenAsync("files");
        await OpenAsync("more");
        using var stays = Mount("/more");
        using var goes = Mount("/files");
        using var smbStays = OpenSmb("more");
        using var smbGoes = OpenSmb("files");
        await _server.CloseAsync("files", inGoodOrder: false);

        AssertCutOff(() => goes.GetAttributes(goes.Root));
        AssertCutOff(() => smbGoes.Ask(Smb2Command.Echo, Bodies.Empty()));
        Assert.That(stays.GetAttributes(stays.Root).Status, Is.EqualTo(Nfs3Status.Ok));
        smbStays.Ask(Smb2Command.Echo, Bodies.Empty()).Require(NtStatus.Success);
    }

    [Test]
    public async Task A_request_for_a_volume_that_is_elsewhere_is_not_answered_but_ends_its_connection()
    {
        await OpenAsync("files");
        await OpenAsync("more");
        Nfs3Handle handle;
        using (var share = Mount("/files")) handle = share.Root;

        await _server.CloseAsync("files", inGoodOrder: true);
        using (var other = Mount("/more"))
            AssertCutOff(() => other.GetAttributes(handle));

        AssertCutOff(() => Mount("/files").Dispose());
        using var smb = OpenSmb("more");
        smb.Connect("files").Require(NtStatus.BadNetworkName);
    }

    [Test]
    public async Task Closing_in_good_order_makes_written_data_durable_and_otherwise_it_is_dropped([Values] bool inGoodOrder)
    {
        await OpenAsync("files");
        await OpenAsync("more");
        Nfs3Handle handle;
        using (var share = Mount("/files"))
        {
            handle = share.Create(share.Root, "f").Handle!.Value;
            share.Write(handle, 0, new byte[200_000], Nfs3Stability.Unstable);
        }

        await _server.CloseAsync("files", inGoodOrder);
        await OpenAsync("files");
        using var again = Mount("/files");
        Assert.That(again.GetAttributes(handle).Attributes!.Value.Size, Is.EqualTo(inGoodOrder ? 200_000 : 0));
    }

    [Test]
    public async Task A_volume_that_is_stuck_while_it_closes_delays_only_its_own_reopening()
    {
        var time = new ManualTime();
        await _server.DisposeAsync();
        _server = new FileServer(_server.Options, ControlDirectory.Secret(), _control.Users(), time, NullLoggerFactory.Instance);
        await OpenAsync("files");
        await OpenAsync("more");

        // The first round of background work takes a snapshot, and is stuck in the store.
        await _server.Find("files")!.History!.Snapshots.SetScheduleAsync(new(Hourly: 1, Daily: 0, Weekly: 0, Monthly: 0));
        var (stuck, freed) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        _stores["files"].Interfere = call =>
        {
            if (call == StoreCall.Execute && stuck.TrySetResult()) freed.Task.Wait();
            return null;
        };
        var ticking = Task.Run(() => time.Advance(TimeSpan.FromSeconds(1)));
        Task closing, reopening;
        try
        {
            await stuck.Task.WaitAsync(TimeSpan.FromMinutes(1));
            closing = _server.CloseAsync("files", inGoodOrder: false);
            reopening = OpenAsync("files");
            Assert.That(await _server.CloseAsync("more", inGoodOrder: true).WaitAsync(TimeSpan.FromMinutes(1)));
            await OpenAsync("more").WaitAsync(TimeSpan.FromMinutes(1));

            using var other = Mount("/more");
            Assert.That(other.GetAttributes(other.Root).Status, Is.EqualTo(Nfs3Status.Ok));
            Assert.That((closing.IsCompleted, reopening.IsCompleted), Is.EqualTo((false, false)));
        }
        finally
        {
            _stores["files"].Interfere = null;
            freed.SetResult();
        }

        await Task.WhenAll(ticking, closing, reopening);
        Assert.That(_server.Find("files"), Is.Not.Null);
    }

    [Test]
    public async Task A_volume_that_is_stuck_at_any_change_while_it_opens_delays_only_its_own_closing()
    {
        await _server.DisposeAsync();
        _server = new FileServer(_server.Options, ControlDirectory.Secret(), _control.Users(), new ManualTime(), NullLoggerFactory.Instance);
        var stuckAt = 1;
        while (await IsStuckAsync(stuckAt)) stuckAt++;
        Assert.That(stuckAt, Is.GreaterThan(3), "the root, the history and the status monitor are stored");

        async Task<bool> IsStuckAsync(int change)
        {
            var (stuck, freed) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
            _stores["files"] = new MemoryVolumeStore
            {
                Interfere = call =>
                {
                    if (call == StoreCall.Execute && Interlocked.Decrement(ref change) == 0 && stuck.TrySetResult()) freed.Task.Wait();
                    return null;
                },
            };
            var opening = Task.Run(() => OpenAsync("files"));
            var isStuck = await Task.WhenAny(stuck.Task, opening) == stuck.Task;
            Task closing;
            try
            {
                closing = Task.Run(() => _server.CloseAsync("files", inGoodOrder: false));
                if (isStuck) await UseOtherAsync().WaitAsync(TimeSpan.FromMinutes(1));
                if (isStuck) Assert.That(closing.IsCompleted, Is.False);
            }
            finally
            {
                freed.SetResult();
            }

            await Task.WhenAll(opening, closing);
            Assert.That(_server.Protocols, Is.Null);
            return isStuck;
        }

        async Task UseOtherAsync()
        {
            await OpenAsync("more");
            await _server.ExportAsync(_server.Options.Exports);
            using (var other = Mount("/more")) Assert.That(other.GetAttributes(other.Root).Status, Is.EqualTo(Nfs3Status.Ok));
            Assert.That(await _server.CloseAsync("more", inGoodOrder: true));
        }
    }

    [Test]
    public async Task A_volume_that_is_stuck_while_its_share_ends_does_not_keep_another_from_opening([Values] bool isStopped)
    {
        const uint DeleteAccess = 0x10080, DeleteOnClose = 0x1000;
        var time = new ManualTime();
        _stores["files"] = new MemoryVolumeStore(time);
        await OpenAsync("files");
        using var smb = OpenSmb("files");
        smb.Ask(Smb2Command.Create, Bodies.Create("f", DeleteAccess, options: DeleteOnClose)).Require(NtStatus.Success);

        _stores["files"].Interfere = call => call == StoreCall.Execute ? new StoreInterference(Delay: TimeSpan.FromHours(1)) : null;
        var ending = isStopped ? _server.SetStoppedAsync(new HashSet<string> { "files" }) : _server.ShareAsync([]);
        try
        {
            await OpenAsync("more").WaitAsync(TimeSpan.FromMinutes(1));
            Assert.That(ending.IsCompleted, Is.False);
        }
        finally
        {
            _stores["files"].Interfere = null;
            time.Advance(TimeSpan.FromHours(1));
        }

        await ending;
    }

    [Test]
    public async Task A_port_that_is_taken_is_an_error_and_leaves_nothing_behind()
    {
        using var taken = new System.Net.Sockets.Socket(System.Net.Sockets.SocketType.Stream, System.Net.Sockets.ProtocolType.Tcp);
        await OpenAsync("files");
        var smb = _server.Protocols!.SmbAddress!;
        await _server.CloseAsync("files", inGoodOrder: true);
        taken.Bind(smb);
        taken.Listen();
        Assert.That(async () => await OpenAsync("files"), Throws.TypeOf<StartException>());
        Assert.That(_server.Protocols, Is.Null);

        taken.Close();
        await OpenAsync("files");
        Assert.That(_server.Find("files"), Is.Not.Null);
    }

    private static void AssertCutOff(Action ask) =>
        Assert.That(ask, Throws.InstanceOf<IOException>().Or.InstanceOf<System.Net.Sockets.SocketException>());

    private NfsShare Mount(string path, IPEndPoint? at = null)
    {
        var nfs = at ?? _server.Protocols!.NfsAddress;
        return NfsShare.Mount(nfs, nfs.Port, path, 1000);
    }

    [Test]
    public async Task Who_wants_a_share_of_a_volume_that_is_elsewhere_is_noticed_as_over_NFS()
    {
        var refused = new List<IPAddress>();
        await OpenAsync("files");
        _server.Declare("files", _ => throw new InvalidOperationException("it is here"));
        _server.Declare("more", client =>
        {
            refused.Add(client);
            return true;
        });
        Assert.That(() => OpenSmb("more"), Throws.Exception);
        Assert.That(() => OpenSmb("none"), Throws.Exception);
        Assert.That(refused, Is.EqualTo(new[] { IPAddress.Loopback }));
    }

    private SmbSession OpenSmb(string share) =>
        SmbSession.Open(_server.Protocols!.SmbAddress!, User, Password, share, new SmbSessionOptions { Client = new Guid(++_clients, 0, 0, new byte[8]) });

    private Task OpenAsync(string volume) => _server.OpenAsync(volume, _stores[volume], default);
}
