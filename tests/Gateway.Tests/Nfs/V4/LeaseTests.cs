using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Security;
using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using Gateway.Replication.Store;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;

namespace Gateway.Tests.Nfs.V4;

/// <summary>A silent client keeps its state for 90 s, and after that until somebody needs it (ADR 67).</summary>
public sealed class LeaseTests : Nfs4Fixture
{
    private byte[] _handle = null!;
    private Compound _file = null!;
    private Nfs4Stateid _locks;
    private int _others;

    [SetUp]
    public void LockAndDeny()
    {
        _file = At(_handle = MakeFile("file"));
        _locks = Run(_file.Open(deny: ShareWrite).Lock(Nfs4Stateid.Current)).Stateid;
    }

    [Test]
    public async Task Any_protocol_gets_the_file_after_the_silence_and_not_before([Values] Need need)
    {
        await PassAsync(89);
        Assert.That(await TryAsync(need), Is.False);

        await PassAsync(2);
        Assert.That(await TryAsync(need));

        await RestartAsync();
        Assert.That(Client.Call(_file.Write(new byte[1], _locks)).Status, Is.EqualTo(BadSession), "the client learns of its loss");
    }

    [Test]
    public async Task An_SMB_open_that_shares_is_not_stopped_by_the_locks_of_a_silent_client()
    {
        var smb = (await OpenBySmbAsync("file", AccessMask.ReadData)).Open!;
        var waiting = smb.Locks.LockAsync(0, 1, exclusive: false, wait: true).AsTask();
        await PassAsync(89);
        Assert.That(waiting.IsCompleted, Is.False);

        await PassAsync(20);

        Assert.That(await waiting, Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task Every_request_renews_the_lease()
    {
        for (var round = 0; round < 3; round++)
        {
            await PassAsync(80);
            Run(Empty);
        }

        Assert.That(await TryAsync(Need.NlmLock), Is.False);
    }

    [Test]
    public async Task A_client_that_comes_back_has_all_that_nobody_needed()
    {
        await PassAsync(3600);
        Expect(Ok, _file.Open(access: ShareRead).Read(), StartClient("reader"));

        Expect(Ok, _file.Write(new byte[1], _locks));
        Assert.That(await TryAsync(Need.NlmLock), Is.False);
    }

    [Test]
    public async Task A_client_that_has_lost_one_file_reclaims_only_the_other()
    {
        var kept = At(MakeFile("kept"));
        Run(kept.Open().Lock(Nfs4Stateid.Current));
        await PassAsync(91);
        Assert.That(await TryAsync(Need.NlmLock));
        await Tree.Locks.UnlockAsync(InodeOf(_handle), NlmOwner, LockRange.Of(0, 0));

        Expect(BadSession, Empty);
        Assert.That((Client.CreateSession().Status, Client.ExchangeId().Status, Client.CreateSession().Status), Is.EqualTo((StaleClientId, Ok, Ok)));
        var reclaim = Empty.Open(claim: Nfs4Claim.Reclaim).Lock(Nfs4Stateid.Current, isReclaim: true);
        Expect(Ok, kept.Then(reclaim));
        Expect(ReclaimBad, _file.Then(reclaim));
        Expect(BadStateid, _file.Write(new byte[1], _locks));
    }

    [Test]
    public async Task Nothing_of_a_client_is_left_after_a_day()
    {
        Run(InRoot.Remove("file"));
        await PassAsync(86_300);
        Assert.That(Rows(), Is.Not.Zero);

        await PassAsync(200);

        Assert.That((Rows(), States), Is.EqualTo((0, 0)));
        Expect(Stale, _file.Read(), StartClient("other"));
    }

    [Test]
    public async Task The_silence_counts_from_zero_at_a_takeover()
    {
        await PassAsync(80);
        await RestartAsync(between: () =>
        {
            Time.Advance(TimeSpan.FromHours(1));
            return Task.CompletedTask;
        });

        await PassAsync(89);
        Assert.That(await TryAsync(Need.NlmLock), Is.False);
        await PassAsync(2);
        Assert.That(await TryAsync(Need.NlmLock));
    }

    [Test]
    public async Task The_time_in_which_the_owner_could_not_answer_is_no_silence([Values] bool isFrozen)
    {
        if (isFrozen)
        {
            Time.Advance(TimeSpan.FromSeconds(300));
        }
        else
        {
            Store.Interfere = _ => new StoreInterference(StoreOutcome.Unavailable);
            await PassAsync(300);
            Store.Interfere = null;
        }

        Assert.That(await TryAsync(Need.NlmLock), Is.False);
        await PassAsync(60);
        Assert.That(await TryAsync(Need.NlmLock), Is.False);
        Expect(Ok, _file.Write(new byte[1], _locks));
    }

    [Test]
    public async Task A_revocation_that_is_interrupted_never_leaves_two_holders([Range(0, 2)] int step, [Values] bool afterEffect)
    {
        await PassAsync(91);
        FailAt(step, afterEffect);
        await LockByNlmAsync(_handle);
        await RestartAsync();

        var believes = Client.Call(Empty).Status == Ok;
        Assert.That(believes, Is.EqualTo(step == 0 && !afterEffect), "its session ends first");
        if (believes) Assert.That(await TryAsync(Need.NlmLock), Is.False);
        else await PassAsync(91);
        Assert.That(await TryAsync(Need.NlmLock), Is.EqualTo(!believes));
    }

    [Test]
    public async Task A_client_that_has_restarted_frees_its_state_with_its_first_session()
    {
        var again = NewClient(ClientName);
        again.Verifier++;
        again.ExchangeId().EnsureOk();
        Assert.That(await TryAsync(Need.NlmLock), Is.False);
        Expect(Ok, Empty);

        again.CreateSession().EnsureOk();

        Assert.That(await TryAsync(Need.NlmLock) && await TryAsync(Need.SmbOpen));
        Expect(BadSession, Empty);
        Assert.That((Rows('o'), Rows('l'), Rows('r')), Is.EqualTo((0, 0, 0)));
    }

    [Test]
    public async Task Another_machine_gets_the_name_of_a_client_only_after_its_lease([Values] bool restarts)
    {
        var twin = NewClient(ClientName, OtherAddress);
        twin.Verifier++;
        if (restarts) await RestartAsync();
        Assert.That(twin.ExchangeId().Status, Is.EqualTo(ClientIdInUse));
        Expect(Ok, _file.Write(new byte[1], _locks));

        await PassAsync(91);

        Expect(Ok, _file.Open().Lock(Nfs4Stateid.Current), twin.Start());
    }

    private async Task<bool> TryAsync(Need need) => need switch
    {
        Need.Open => StartClient($"other {_others++}").Call(_file.Open()).Status == Ok,
        Need.Write => StartClient($"other {_others++}").Call(_file.Write(new byte[1])).Status == Ok,
        Need.Lock => StartClient($"other {_others++}").Call(_file.Open(access: ShareRead).Lock(Nfs4Stateid.Current, type: Nfs4LockType.Read)).Status == Ok,
        Need.LockTest => StartClient($"other {_others++}").Call(_file.TestLock()).Status == Ok,
        Need.NlmLock => await LockByNlmAsync(_handle) == FileStatus.Ok,
        Need.NlmShare => await ShareByNlmAsync(_handle, ShareAccess.Write, ShareAccess.None) == FileStatus.Ok,
        _ => (await OpenBySmbAsync("file")).Status == FileStatus.Ok,
    };

    public enum Need
    {
        Open,
        Write,
        Lock,
        LockTest,
        NlmLock,
        NlmShare,
        SmbOpen,
    }
}
