using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Tables;
using Gateway.Nfs.Locks;
using Gateway.Protocol.Nlm4;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Nfs.Locks;

/// <summary>One holds a lock, and Two waits for it while the volume gets another owner.</summary>
[TestFixture(false), TestFixture(true)]
internal sealed class SavedWaitsTests(bool isBehindService) : LockFixture
{
    private protected override bool KnowsHostsByName => isBehindService;

    private protected override int? RelayPort => isBehindService ? PortmapPort : null;

    [SetUp]
    public async Task WaitAsync()
    {
        Assert.That(await One.LockAsync(Handle, 0, 10), Is.EqualTo(Nlm4Status.Granted));
        Assert.That(await Two.LockAsync(Handle, 2, 5, block: true), Is.EqualTo(Nlm4Status.Blocked));
    }

    [Test]
    public async Task Later_owners_call_the_waiters_back_in_their_order()
    {
        await Two.StartLockManagerAsync();
        await RestartAsync();
        await Two.LockAsync(Handle, 2, 5, block: true, svid: 2);
        await RestartAsync();

        await One.UnlockAsync(Handle, 0, 10);
        await Eventually.HoldsAsync(() => Two.Granted.Count == 1 && Server.PendingGrants == 0);
        await Two.UnlockAsync(Handle, 2, 5);
        await Eventually.HoldsAsync(() => Two.Granted.Count == 2 && Rows().Count == 0);

        Assert.That(Two.Granted.Select(call => (call.Svid, call.Offset, call.Length)), Is.EqualTo([(1, 2UL, 5UL), (2, 2UL, 5UL)]));
        Assert.That(Two.Granted.Select(call => call.Handle), Is.All.EqualTo(Handle));
        Assert.That((await One.TestAsync(Handle, 0, 10)).Svid, Is.EqualTo(2));
    }

    [Test]
    public async Task A_request_by_message_is_granted_by_message()
    {
        await Two.StartLockManagerAsync();
        await Two.LockAsync(Handle, 2, 5, block: true, procedure: Nlm4Procedure.LockMessage);
        await Eventually.HoldsAsync(() => !Two.Results.IsEmpty);
        Assert.That(Rows(), Has.Count.EqualTo(1), "a repetition renews its row");
        await RestartAsync();

        await One.UnlockAsync(Handle, 0, 10);
        await Eventually.HoldsAsync(() => !Two.Granted.IsEmpty);
        Assert.That(Two.Granted.First().Procedure, Is.EqualTo(Nlm4Procedure.GrantedMessage));
    }

    [Test]
    public async Task Behind_a_service_the_callback_does_not_come_from_the_former_pod()
    {
        await Two.StartLockManagerAsync();
        var (inode, reached) = (await InodeAsync(), IPAddress.Parse("127.0.0.77"));
        var range = new Nlm4Lock { CallerName = "two"u8, Handle = Handle, OwnerHandle = [], Svid = 7, Offset = 20, Length = 1 };
        var wanted = new LockCall(Two.Address, reached, new LockClient(Two.Address, "two"u8), range, exclusive: true);
        await Tree.Locks.Saved.SaveAsync(Tree.Locks.Saved.Reserve(), SavedWaits.Describe(wanted, wanted.Request(inode), false));
        await RestartAsync();

        await Eventually.HoldsAsync(() => !Two.Granted.IsEmpty);
        Assert.That(Two.Granted.First().From.Equals(reached), Is.EqualTo(!isBehindService));
    }

    [Test]
    public async Task A_wait_that_has_ended_gets_no_lock([Values("cancel", "unlock", "reboot")] string end, [Values] bool atNextOwner)
    {
        if (atNextOwner) await RestartAsync();
        await (end switch
        {
            "cancel" => Two.CancelAsync(Handle, 2, 5),
            "unlock" => Two.UnlockAsync(Handle, 2, 5),
            _ => Two.NotifyAsync(Two.State + 2),
        });
        await Eventually.HoldsAsync(() => Rows().Count == 0);
        if (!atNextOwner) await RestartAsync();

        Assert.That(Tree.Locks.Waiting, Is.Zero);
        await One.UnlockAsync(Handle, 0, 10);
        Assert.That(Tree.Locks.ListAll(), Is.Empty);
    }

    [Test]
    public async Task The_lock_passes_a_dead_machine_or_process([Values] bool machineRuns)
    {
        Two.Answer = Nlm4Status.Denied;
        if (machineRuns) await Two.StartLockManagerAsync();
        await One.StartLockManagerAsync();
        await Two.LockAsync(Handle, 2, 5, block: true, svid: 2);
        await One.LockAsync(Handle, 0, 10, block: true, svid: 3);

        // With a clock that stands still, no callback is repeated.
        await RestartAsync(ClockAhead(0));
        await One.UnlockAsync(Handle, 0, 10);

        await Eventually.HoldsAsync(() => !One.Granted.IsEmpty && Rows().Count == 0);
        Assert.That(Tree.Locks.ListAll().Select(held => LockOwners.Read(held.Owner).Svid), Is.EqualTo([3]));
    }

    [Test]
    public async Task A_row_that_an_older_gateway_left_does_not_touch_a_held_lock([Values] bool exclusive)
    {
        var (key, row) = Rows().Single();
        await Two.CancelAsync(Handle, 2, 5);
        await One.UnlockAsync(Handle, 0, 10);
        await Two.LockAsync(Handle, 2, 5, exclusive);
        var held = Tree.Locks.ListAll().Single();
        await Store.ExecuteAsync(new Put(key, row));
        await RestartAsync();

        await Eventually.HoldsAsync(() => Rows().Count == 0 && Server.PendingGrants == 0);
        Assert.That(Tree.Locks.ListAll(), Is.EqualTo([held]));
    }

    [TestCase(60, 1), TestCase(600, 0), TestCase(-600, 0)]
    public async Task Rows_expire(int seconds, int left)
    {
        await RestartAsync(ClockAhead(seconds));
        Assert.That((Tree.Locks.Waiting, Rows().Count), Is.EqualTo((left, left)));
    }

    [TestCase(1), TestCase(20), TestCase(70)]
    public async Task A_row_that_cannot_be_read_is_deleted(int length)
    {
        var (key, row) = Rows().Single();
        await Store.ExecuteAsync(new Put(key, row[..length]));
        await RestartAsync();
        Assert.That((Tree.Locks.Waiting, Rows().Count), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task Beyond_the_limit_a_request_waits_without_a_row()
    {
        for (var count = 1; count < WaiterRows.RowsMax; count++) Tree.Locks.Saved.Reserve();
        Assert.That(await Two.LockAsync(Handle, 2, 5, block: true, svid: 2), Is.EqualTo(Nlm4Status.Blocked));
        Assert.That(Rows(), Has.Count.EqualTo(1));

        await Two.CancelAsync(Handle, 2, 5);
        Assert.That(Tree.Locks.Saved.Reserve(), Is.Not.Zero);
    }

    [Test]
    public async Task A_repetition_that_overtakes_the_grant_keeps_its_lock()
    {
        var (inode, calls) = (await InodeAsync(), 0);
        var owner = LockOwners.Of(new LockClient(isBehindService ? IPAddress.IPv6Any : Two.Address, "two.example"u8), 1, "1@two.example"u8);
        Task<LockResult>? repeated = null;
        Store.Interfere = call =>
        {
            // The first mutation is the unlock, and the second the grant.
            if (call == StoreCall.Execute && ++calls == 2)
                repeated = Tree.Locks.LockOrWaitAsync(new LockRequest(inode, owner, LockRange.Of(2, 5), true), _ => { }).AsTask();
            return null;
        };
        await One.UnlockAsync(Handle, 0, 10);

        Assert.That((await repeated!).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(Tree.Locks.ListAll().Select(held => held.Owner), Is.EqualTo([owner]));
    }

    private static ManualTime ClockAhead(int seconds)
    {
        var clock = new ManualTime();
        clock.IsAhead = TimeProvider.System.GetUtcNow().AddSeconds(seconds) - clock.GetUtcNow();
        return clock;
    }

    private async Task<InodeId> InodeAsync() => (await Tree.Directories.LookupAsync(Tree.Root, "file"u8, Caller.Root)).Attributes.Inode;

    private List<(byte[] Key, byte[] Row)> Rows()
    {
        var found = new List<(byte[], byte[])>();
        using var rows = Store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.WaiterPrefix]); more && cursor.Key[0] == RowKeys.WaiterPrefix; more = cursor.MoveNext())
            found.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
        return found;
    }

    private sealed class Put(byte[] key, byte[] row) : Mutation
    {
        public override void Execute(MutationContext context) => context.Put(key, row);
    }
}
