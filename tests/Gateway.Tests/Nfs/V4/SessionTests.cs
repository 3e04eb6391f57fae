using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.Tests.Nfs.V4;

/// <summary>Compounds, client ids, sessions and slots: RFC 8881 §2.10, §16.2 and §18.33 to §18.51.</summary>
public sealed class SessionTests : Nfs4Fixture
{
    [TestCase(0u)]
    [TestCase(3u)]
    public void Another_minor_version_gets_its_tag_and_no_results(uint minorVersion)
    {
        var reply = Client.Receive(Client.Send(writer => AtRoot.WriteTo(writer, minorVersion, Utf8("tag"))));

        Assert.That((reply.Status, reply.Results.Count), Is.EqualTo((MinorVersionMismatch, 0)));
        Assert.That(reply.Tag.ToArray(), Is.EqualTo(Utf8("tag")));
    }

    [Test]
    public void A_compound_begins_with_its_only_sequence_or_has_one_operation_that_needs_none()
    {
        Compound[] alone =
        [
            Empty.Add(Op.ExchangeId, Client.Introduction.Write), Empty.Add(Op.CreateSession, Client.Creation.Write), Empty.DestroySession(Client.Session),
            Empty.DestroyClient(Client.Id), Empty.Add(Op.BindConnToSession, new BindConnection4(Client.Session, BindConnection4.Fore, false).Write),
        ];

        ExpectAlone(Ok, Empty);
        ExpectAlone(OperationNotInSession, AtRoot);
        foreach (var operation in alone) ExpectAlone(NotOnlyOperation, operation.Then(AtRoot));
        Expect(NotOnlyOperation, alone[^1]);
        Expect(Nfs4Status.SequencePosition, Client.InSession(Empty, slot: 1));
        Expect(NotOnlyOperation, Empty.DestroySession(Client.Session).Then(AtRoot));
        Expect(Ok, Empty);
    }

    [Test]
    public void An_operation_that_is_unknown_malformed_or_not_offered_ends_the_compound()
    {
        foreach (var number in new uint[] { 0, 2, 76, 10044, uint.MaxValue })
            Assert.That(Expect(OperationIllegal, AtRoot.Add((Op)number).GetFh()).Results[^1].Operation, Is.EqualTo(Op.Illegal));
        ExpectAlone(OperationIllegal, Empty.Add(Op.None));
        foreach (var operation in new[] { Op.OpenConfirm, Op.Renew, Op.SetClientId, Op.SetClientIdConfirm, Op.ReleaseLockOwner, Op.OpenAttr, Op.LayoutGet, Op.GetDirDelegation, Op.ReadPlus })
            Assert.That(Expect(NotSupported, InRoot.Add(operation, new uint[20])).Results[^1].Operation, Is.EqualTo(operation));
        foreach (var operation in new[] { Op.Lookup, Op.SetAttr, Op.Open, Op.Write }) Expect(BadXdr, InRoot.Add(operation, 9u));

        Client.MinorVersion = 1;
        Expect(OperationIllegal, InRoot.Add(Op.Seek, new uint[7]));
    }

    [Test]
    public void A_slot_takes_only_the_next_number_and_a_refusal_does_not_move_it()
    {
        Compound With(Sequence4Args sequence) => Empty.Add(Op.Sequence, sequence.Write);
        var (next, slots) = (Client.NextOn(0), Client.Granted.Fore.Slots);

        Assert.That((slots, Client.Granted.Options), Is.EqualTo((64u, Nfs4SessionOptions.Persist | Nfs4SessionOptions.BackChannel)));
        ExpectAlone(BadSession, With(next with { Session = next.Session + 1 }));
        ExpectAlone(BadSlot, With(Client.NextOn(slots)));
        ExpectAlone(BadSlot, With(Client.NextOn(uint.MaxValue)));
        foreach (var number in new[] { next.Sequence + 1, next.Sequence - 2 }) ExpectAlone(SequenceMisordered, With(next with { Sequence = number }));
        foreach (var number in new uint[] { 0, 2 }) ExpectAlone(SequenceMisordered, With(Client.NextOn(slots - 1) with { Sequence = number }));
        ExpectAlone(Ok, With(next));
        ExpectAlone(Ok, With(Client.NextOn(slots - 1)));
    }

    [Test]
    public void The_retry_of_a_change_in_memory_gets_the_first_reply([Values] bool asksForCache)
    {
        var file = At(MakeFile("file"));
        CompoundReply Twice(Compound operations)
        {
            var request = Empty.Add(Op.Sequence, (Client.NextOn(0) with { CacheThis = asksForCache }).Write).Then(operations);
            var first = Client.Exchange(request).EnsureOk();
            Assert.That(Client.Exchange(request).Bytes, Is.EqualTo(first.Bytes), operations.ToString());
            return first;
        }

        var open = Twice(file.Downgrade(Twice(file.Open()).Stateid, ShareRead)).Stateid;
        Twice(Empty.FreeStateid(Run(file.Lock(open, type: Nfs4LockType.Read).Unlock(Nfs4Stateid.Current)).Stateid));
        Twice(file.Close(open));
    }

    [Test]
    public void The_limits_of_a_session_hold_before_anything_is_changed()
    {
        var file = At(MakeFile("file", new string('x', 9000)));
        Client.Wanted = new(2000, 4000, 1000, 6, 2);
        Client.CreateSession().EnsureOk();
        var committed = Store.Committed;

        Assert.That(Client.Granted.Fore, Is.EqualTo(Client.Wanted));
        Expect(RequestTooBig, file.Write(new byte[2000]));
        Expect(TooManyOperations, InRoot.MakeDirectory("n").GetFh().GetFh().GetFh().GetFh());
        Expect(ReplyTooBig, file.Read(count: 4000));
        Expect(ReplyTooBig, file.Read(count: 2000).Read(count: 2000));
        ExpectAlone(ReplyTooBigToCache, Empty.Add(Op.Sequence, (Client.NextOn(0) with { CacheThis = true }).Write).Then(file).Read(count: 1000));
        Assert.That(Client.Call(Empty, slot: 2).Status, Is.EqualTo(BadSlot));
        Assert.That(Run(file.Read(count: 3000)).Content, Has.Length.EqualTo(3000));
        Assert.That(Store.Committed, Is.EqualTo(committed));
    }

    [Test]
    public void A_change_whose_result_would_not_fit_is_not_made([Values] bool asksForCache)
    {
        var file = At(MakeFile("file", new string('x', 2000)));
        Client.Wanted = Client.Wanted with { ReplyBytesMax = 1500, CachedBytesMax = 1000 };
        Client.CreateSession().EnsureOk();
        var outcomes = new HashSet<Nfs4Status>();

        for (var count = 600u; count < 1420; count += 4)
        {
            var reply = Client.Exchange(
                Empty.Add(Op.Sequence, (Client.NextOn(0) with { CacheThis = asksForCache }).Write).Then(file).Read(count: count).PutFh(Root).MakeDirectory($"{count}"));
            Assert.That(reply.Bytes, Has.Length.LessThanOrEqualTo(1500 - RpcReply.AcceptedBytes));
            Expect(reply.Status == Ok ? Ok : NoEntry, InRoot.Lookup($"{count}"));
            outcomes.Add(reply.Status);
        }

        Assert.That(outcomes, Is.SupersetOf([Ok, asksForCache ? ReplyTooBigToCache : ReplyTooBig]));
    }

    [Test]
    public void An_id_is_confirmed_by_its_first_session()
    {
        var late = NewClient("late");
        var (committed, first) = (Store.Committed, late.ExchangeId().Last<ExchangeId4Res>());
        Assert.That((first.Flags & (ExchangeId4Res.Confirmed | ExchangeId4Res.WithoutPnfs), Store.Committed), Is.EqualTo((ExchangeId4Res.WithoutPnfs, committed)));
        var replaced = Empty.Add(Op.CreateSession, late.Creation.Write);

        late.Verifier++;
        late.ExchangeId().EnsureOk();
        ExpectAlone(StaleClientId, replaced);
        var id = late.Start().Id;

        Assert.That(late.ExchangeId().Last<ExchangeId4Res>() is { Flags: >= ExchangeId4Res.Confirmed } again && again.Client == id);
        Assert.That(id, Is.Not.EqualTo(Client.Id));
    }

    [Test]
    public void A_bad_introduction_is_refused()
    {
        var (own, update) = (Client.Introduction, Client.Introduction with { Flags = ExchangeId4Args.Update });
        void Introduce(Nfs4Status status, ExchangeId4Args args) => ExpectAlone(status, Empty.Add(Op.ExchangeId, args.Write));
        MakeFile("file");
        Run(InRoot.Open("file"));

        Introduce(Invalid, own with { Flags = ExchangeId4Res.Confirmed });
        Introduce(Invalid, own with { Flags = 0x8 });
        Introduce(Ok, update);
        Introduce(NoEntry, update with { Name = Utf8("unknown") });
        Introduce(NotSame, update with { Verifier = 9 });
        Client.Credentials = Alice;
        Introduce(NotOwner, update);
        Introduce(ClientIdInUse, own);
        Introduce(ClientIdInUse, own with { Verifier = 9 });
    }

    [Test]
    public async Task The_creation_of_a_session_has_a_slot_of_its_own()
    {
        var next = Client.Creation;
        CompoundReply Create(Nfs4Status status, CreateSession4Args args) => ExpectAlone(status, Empty.Add(Op.CreateSession, args.Write));

        Create(StaleClientId, next with { Client = next.Client + 1 });
        Create(SequenceMisordered, next with { Sequence = next.Sequence + 1 });
        Create(Invalid, next with { Options = (Nfs4SessionOptions)0x10 });
        next = next with { Sequence = Client.ExchangeId().Last<ExchangeId4Res>().Sequence };
        var created = Create(Ok, next).Bytes;
        Assert.That(Create(Ok, next).Bytes, Is.EqualTo(created));
        await RestartAsync();
        Assert.That(Create(Ok, next).Bytes, Is.EqualTo(created));

        var late = NewClient("late");
        late.Wanted = late.Wanted with { ReplyBytesMax = 10 };
        Assert.That((late.ExchangeId().Status, late.CreateSession().Status), Is.EqualTo((Ok, TooSmall)));
        late.ExchangeId().EnsureOk();
        (late.Wanted, late.Credentials) = (Client.Wanted, Alice);
        Assert.That(late.CreateSession().Status, Is.EqualTo(ClientIdInUse));
    }

    [Test]
    public void Only_a_new_client_waits_for_the_end_of_its_own_reclaims()
    {
        var (file, late) = (At(MakeFile("file")), NewClient("late"));
        Assert.That((late.ExchangeId().Status, late.CreateSession().Status), Is.EqualTo((Ok, Ok)));

        Expect(Grace, file.Open(), late);
        Expect(Ok, file.Open());
        Expect(Ok, file.Add(Op.ReclaimComplete, 1u), late);
        Expect(Ok, Empty.ReclaimComplete().Then(file).Open(), late);
        Expect(CompleteAlready, Empty.ReclaimComplete(), late);
    }

    [Test]
    public void A_client_ends_after_its_sessions_and_opens()
    {
        var file = At(MakeFile("file"));
        var open = Run(file.Open()).Stateid;
        ExpectAlone(ClientIdBusy, Empty.DestroyClient(Client.Id));
        Expect(ClientIdBusy, Empty.DestroyClient(Client.Id));
        Expect(Ok, Empty.DestroySession(Client.Session));
        ExpectAlone(BadSession, Empty.DestroySession(Client.Session));
        Assert.That(Client.BindConnection().Status, Is.EqualTo(BadSession));
        ExpectAlone(ClientIdBusy, Empty.DestroyClient(Client.Id));

        Client.CreateSession().EnsureOk();
        Run(file.Close(open).DestroySession(Client.Session));

        ExpectAlone(Ok, Empty.DestroyClient(Client.Id));
        ExpectAlone(StaleClientId, Empty.DestroyClient(Client.Id));
        Assert.That(Rows(), Is.Zero);
    }

    [Test]
    public async Task A_lost_back_channel_is_reported_until_a_connection_is_bound()
    {
        var file = MakeFile("file");
        await LockByNlmAsync(file);
        Expect(Denied, At(file).Open().Lock(Nfs4Stateid.Current, type: Nfs4LockType.WriteAndWait));
        Client.Disconnect();
        while (Run(Empty).Sequence!.Value.Faults != Nfs4SessionFaults.CallbackPathDown) await Task.Yield();

        await Tree.Locks.ReleaseClientAsync(NlmOwner.Client);
        Assert.That(Client.BindConnection().Last<BindConnection4>().Direction, Is.EqualTo(BindConnection4.Both));

        Assert.That(Run(Empty).Sequence!.Value.Faults, Is.EqualTo(Nfs4SessionFaults.None));
        Assert.That(Client.ReceiveNotification().Session, Is.EqualTo(Client.Session));
    }

    private CompoundReply ExpectAlone(Nfs4Status status, Compound request)
    {
        var reply = Client.Exchange(request);
        Assert.That(reply.Status, Is.EqualTo(status), request.ToString());
        return reply;
    }
}
