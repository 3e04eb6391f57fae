using Gateway.FileSystem;
using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using Gateway.Replication.Store;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;

namespace Gateway.Tests.Nfs.V4;

/// <summary>The owner dies before and after each commit of a request, and the client repeats it at the next owner (ADR 67).</summary>
public sealed class RetryTests : Nfs4Fixture
{
    private static readonly Nfs4Stateid Current = Nfs4Stateid.Current;

    private static readonly Change[] Changes =
    [
        new("CREATE", 1, (_, at) => at.Directory.MakeDirectory("new").GetFh().GetAttr(Nfs4Attr.FileId)),
        new("CREATE of a link", 1, (_, at) => at.Directory.Create(Nfs4FileType.SymbolicLink, "new", target: "t").Add(Nfs4Operation.ReadLink)),
        new("REMOVE", 1, (_, at) => at.Directory.Remove("file")),
        new("RENAME", 1, (_, at) => at.Directory.SaveFh().Rename("file", "new").RestoreFh().Lookup("new").GetFh()),
        new("LINK", 1, (_, at) => at.File.SaveFh().Then(at.Directory).Link("new").RestoreFh().GetAttr(Nfs4Attr.LinkCount)),
        new("SETATTR", 1, (_, at) => at.File.SetAttr(AttributeValues.Mode(0x180).With(Nfs4Attr.Size, 1)).GetAttr(Nfs4Attr.Change)),
        new("OPEN that creates", 1, (_, at) => at.Directory.OpenNew("new").GetFh().Read(Current)),
        new("OPEN that creates and denies", 1, (_, at) => at.Directory.OpenNew("new", deny: ShareBoth).Read(Current)),
        new("OPEN that truncates", 1, (_, at) => at.Directory.OpenNew("file", Nfs4CreateMode.Unchecked, AttributeValues.Size(0)).Read(Current)),
        new("OPEN that truncates and denies", 1, (_, at) => at.Directory.OpenNew("file", Nfs4CreateMode.Unchecked, AttributeValues.Size(0), deny: ShareBoth).Read(Current)),
        new("OPEN that denies", 1, (_, at) => at.File.Open(deny: ShareBoth).Read(Current)),
        new("OPEN_DOWNGRADE", 1, (state, at) => at.File.Downgrade(state(at.File.Open(deny: ShareBoth)), ShareRead, ShareWrite).Read(Current)),
        new("CLOSE of a denial", 1, (state, at) => at.File.Close(state(at.File.Open(deny: ShareBoth)))),
        new("first LOCK", 1, (state, at) => at.File.Lock(state(at.File.Open())).Read(Current)),
        new("further LOCK", 1, (state, at) => at.File.Lock(state(at.File.Open().Lock(Current, range: new(0, 1))), owner: null, new(5, 1))),
        new("LOCKU", 1, (state, at) => at.File.Unlock(state(at.File.Open().Lock(Current)))),
        new("four changes", 4, (_, at) => at.Directory.SaveFh().MakeDirectory("a").Rename("file", "moved").Remove("moved").RestoreFh().Remove("a")),
        new("OPEN, LOCK, LOCKU", 3, (_, at) => at.Directory.OpenNew("new").Lock(Current).Unlock(Current)),
    ];

    private int _directories;

    [TestCaseSource(nameof(Changes))]
    public async Task A_request_whose_reply_was_lost_gets_the_same_results_and_changes_nothing(Change change)
    {
        var request = Client.InSession(Prepare(change));
        var committed = Store.Committed;
        var first = Client.Exchange(request).EnsureOk();
        Assert.That(Store.Committed - committed, Is.EqualTo(change.Commits), "a change and its results are one mutation");

        foreach (var restarts in new[] { false, true, true })
        {
            if (restarts) await RestartAsync();
            else Client.Disconnect();
            committed = Store.Committed;

            Assert.That(Describe(Client.Exchange(request)), Is.EqualTo(Describe(first)), $"restarts: {restarts}");
            Assert.That(Store.Committed, Is.EqualTo(committed));
        }

        Expect(Ok, InRoot);
    }

    [TestCaseSource(nameof(Changes))]
    public async Task An_unknown_outcome_closes_the_connection_and_the_retry_completes_the_request(Change change)
    {
        foreach (var (step, afterEffect, restarts) in from step in Enumerable.Range(0, change.Commits) from after in Both from restarts in Both select (step, after, restarts))
        {
            var (request, why) = (Prepare(change), $"step {step}, after its effect: {afterEffect}, restarts: {restarts}");
            var before = Store.Committed;
            FailAt(step, afterEffect);

            ExpectClosed(() => Client.Call(request), why);
            var done = Store.Committed - before;
            if (restarts) await RestartAsync();
            Store.Interfere = null;

            before = Store.Committed;
            Assert.That(Client.Call(request).Status, Is.EqualTo(Ok), why);
            Assert.That(done + Store.Committed - before, Is.EqualTo(change.Commits), why);
        }
    }

    [Test]
    public async Task The_stateid_that_a_retry_gets_is_the_only_one([Values] bool creates, [Values] bool afterEffect, [Values] bool restarts)
    {
        if (!creates) MakeFile("file");
        var open = InRoot.OpenNew("file", creates ? Nfs4CreateMode.Guarded : Nfs4CreateMode.Unchecked, deny: ShareBoth).GetFh();
        FailAt(0, afterEffect);
        ExpectClosed(() => Client.Call(open));
        if (restarts) await RestartAsync();
        Store.Interfere = null;

        var opened = Run(open);
        Assert.That((await OpenBySmbAsync("file")).Status, Is.EqualTo(FileStatus.SharingViolation));
        Run(At(opened.Handle).Close(opened.Stateid));

        Assert.That((States, Rows('o')), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task A_downgrade_whose_outcome_was_unknown_ends_the_denial_after_its_retry([Values] bool afterEffect)
    {
        var file = At(MakeFile("file"));
        var downgrade = file.Downgrade(Run(file.Open(deny: ShareBoth)).Stateid, ShareBoth);
        FailAt(0, afterEffect);
        ExpectClosed(() => Client.Call(downgrade));
        Store.Interfere = null;

        Run(downgrade);
        await PassAsync(2);

        Expect(Ok, file.Open(owner: "another"));
    }

    [Test]
    public void A_change_is_not_followed_by_a_delay_which_would_make_the_client_repeat_it()
    {
        var request = InRoot.MakeDirectory("a").GetAttr(Nfs4Attr.Size);
        var committed = Store.Committed;
        Store.Interfere = _ => Store.Committed > committed ? new StoreInterference(StoreOutcome.Unavailable) : null;

        ExpectClosed(() => Client.Call(request));

        Store.Interfere = null;
        Expect(Ok, request);
    }

    [Test]
    public void A_retry_trusts_the_row_of_its_slot_only_when_earlier_mutations_have_ended()
    {
        var request = InRoot.MakeDirectory("a");
        Store.Interfere = call => call == StoreCall.Execute ? new StoreInterference(StoreOutcome.Unavailable, AfterEffect: true) : null;

        ExpectClosed(() => Client.Call(request));
        ExpectClosed(() => Client.Call(request), "the retry");

        Store.Interfere = null;
        Expect(Ok, request);
    }

    [Test]
    public async Task Another_request_under_the_number_of_a_change_is_a_false_retry([Values] bool restarts)
    {
        var head = Client.InSession(InRoot);
        Client.Exchange(head.MakeDirectory("a")).EnsureOk();
        if (restarts) await RestartAsync();

        Assert.That(Client.Exchange(head.MakeDirectory("b")).Status, Is.EqualTo(FalseRetry));
        Client.Credentials = Alice;
        Assert.That(Client.Exchange(head.MakeDirectory("a")).Status, Is.EqualTo(FalseRetry));
        Client.Credentials = null;
        Assert.That(Client.Exchange(head.MakeDirectory("a")).Status, Is.EqualTo(Ok), "the true retry");
        Assert.That(Run(InRoot.ReadDir()).Names, Is.EqualTo(["a"]));
    }

    [TestCase(0u)]
    [TestCase(77u)]
    [TestCase(uint.MaxValue)]
    public async Task A_new_owner_takes_any_first_number_and_then_only_the_next(uint first)
    {
        Run(InRoot.MakeDirectory("a"));
        await RestartAsync();
        Nfs4Status Send(uint number, string name) =>
            Client.Exchange(Empty.Add(Nfs4Operation.Sequence, (Client.NextOn(0) with { Sequence = number }).Write).Then(InRoot).MakeDirectory(name)).Status;

        Assert.That(
            new[] { Send(first, "b"), Send(unchecked(first + 2), "c"), Send(unchecked(first - 1), "c"), Send(unchecked(first + 1), "c") },
            Is.EqualTo([Ok, SequenceMisordered, SequenceMisordered, Ok]));
    }

    [Test]
    public async Task A_refused_change_writes_nothing_and_runs_again()
    {
        var (request, committed) = (Client.InSession(InRoot.Remove("late")), Store.Committed);
        Assert.That((Client.Exchange(request).Status, Store.Committed), Is.EqualTo((NoEntry, committed)));
        Run(InRoot.MakeDirectory("late"), StartClient("other"));
        await RestartAsync();

        Assert.That(Client.Exchange(request).Status, Is.EqualTo(Ok));
    }

    [Test]
    public void A_retry_of_a_running_request_waits_for_it()
    {
        using var entered = new SemaphoreSlim(0);
        var (request, twin, committed) = (Client.InSession(InRoot.MakeDirectory("a")), NewClient("twin"), Store.Committed);
        Store.Interfere = call =>
        {
            if (call != StoreCall.Execute) return null;
            Store.Interfere = null;
            entered.Release();
            return new StoreInterference(Delay: TimeSpan.FromMilliseconds(1));
        };
        var timers = Time.Timers;
        var first = Client.Send(request);
        Client.Flush();
        entered.Wait();
        SpinWait.SpinUntil(() => Time.Timers > timers);

        // A connection starts its calls in order, so the retry has arrived when a later call is answered.
        var second = twin.Send(request);
        twin.Exchange(Client.InSession(Empty, slot: 1)).EnsureOk();
        Time.Advance(TimeSpan.FromMilliseconds(1));

        Assert.That(Describe(twin.Receive(second)), Is.EqualTo(Describe(Client.Receive(first).EnsureOk())));
        Assert.That(Store.Committed, Is.EqualTo(committed + 1));
    }

    [Test]
    public void An_owner_without_its_lease_answers_nothing()
    {
        var file = At(MakeFile("file"));
        var open = Run(file.Open()).Stateid;
        foreach (var request in new[] { Empty, AtRoot.GetFh(), file.GetAttr(Nfs4Attr.Size), file.Open(owner: "o"), file.TestLock(), InRoot.Lookup("missing"), Empty.TestStateids(open) })
        {
            Store.Interfere = _ => new StoreInterference(StoreOutcome.Unavailable);
            ExpectClosed(() => Client.Call(request), request.ToString());
            Store.Interfere = null;
            Assert.That(Client.Call(request).Status, Is.AnyOf(Ok, NoEntry), request.ToString());
        }

        Store.Interfere = _ => new StoreInterference(StoreOutcome.Unavailable);
        ExpectClosed(Client.ExchangeId);
        ExpectClosed(Client.BindConnection);
        ExpectClosed(() => Client.Exchange(Empty.DestroySession(7)), "only the owner knows that a session is unknown");
    }

    private static bool[] Both => [false, true];

    private static string[] Describe(CompoundReply reply) =>
        [.. reply.Results.Skip(1).Select(result => $"{result.Operation} {result.Status} {Convert.ToHexString(result.Body.Span)}")];

    private Compound Prepare(Change change)
    {
        var directory = At(Run(InRoot.MakeDirectory($"{_directories++}").GetFh()).Handle);
        var file = At(Run(directory.OpenNew("file").Write(Utf8("content")).Close(Current).GetFh()).Handle);
        return change.Build(setup => Run(setup).Stateid, (directory, file));
    }

    /// <param name="Build">Its first argument runs a request beforehand, and returns its stateid.</param>
    public sealed record Change(string Name, int Commits, Func<Func<Compound, Nfs4Stateid>, (Compound Directory, Compound File), Compound> Build)
    {
        public override string ToString() => Name;
    }
}
