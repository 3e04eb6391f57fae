using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.Protocol.Tests.Nfs4;

/// <summary>The messages of NFSv4.1: their bytes, both directions, and what is cut short or damaged.</summary>
[TestFixture]
internal sealed class Nfs4CodecTests
{
    // One group of digits is one word of XDR.
    private const string Stateid = "1 2 3 4";
    private const string Session = "11 12 13 14";
    private const string Name = "3 61626300";
    private const string Owner = $"5 6 {Name}";
    private const string Range = "1 2 3 4";
    private const string Mode = "2 0 2 4 1A4";
    private const string Channel = "0 1 2 3 4 5 0";
    private const string Sys = $"1 0 {Name} 7 8 1 9";

    private static readonly byte[] Abc = "abc"u8.ToArray();
    private static readonly Nfs4Stateid AStateid = new(1, 2, 0x3_0000_0004);
    private static readonly UInt128 ASession = new(0x11_0000_0012, 0x13_0000_0014);
    private static readonly Nfs4Owner AnOwner = new(0x5_0000_0006, Abc);
    private static readonly Nfs4LockRange ARange = new(0x1_0000_0002, 0x3_0000_0004);
    private static readonly Nfs4Attributes AMode = new(Nfs4Bitmap.Of(Nfs4Attr.Mode), Bytes("1A4"));
    private static readonly Nfs4Channel AChannel = new(1, 2, 3, 4, 5);
    private static readonly Nfs4Callback ACallback = new(9, RpcCredentials.Sys(7, 8, [9], "abc"));
    private static readonly Open4Args AnOpen = new() { Access = 3, Deny = 1, Owner = AnOwner, Name = Abc };
    private static readonly ExchangeId4Args AnExchange = new(7, Abc, 0x101, Nfs4StateProtection.None);

    internal delegate Action<XdrWriter> Reader(ref XdrInput input);

    private static readonly Reader ReadOpen = (ref input) => Open4Args.Read(ref input).Write;
    private static readonly Reader ReadCreate = (ref input) => Create4Args.Read(ref input).Write;
    private static readonly Reader ReadLock = (ref input) => Lock4Args.Read(ref input).Write;
    private static readonly Reader ReadCallback = (ref input) => Nfs4Callback.Read(ref input).Write;
    private static readonly Reader ReadExchange = (ref input) => ExchangeId4Args.Read(ref input).Write;
    private static readonly Reader ReadOpened = (ref input) => Open4Res.Read(ref input).Write;

    /// <summary>With an operation if they are its arguments.</summary>
    private static readonly Message[] Messages =
    [
        new(Op.None, $"{Name} 2 7", new Compound4Args(Abc, 2, 7).Write, (ref input) => Compound4Args.Read(ref input).Write),
        new(Op.None, $"2718 {Name} 7", new Compound4Res(Nfs4Status.Delay, Abc, 7).Write, (ref input) => Compound4Res.Read(ref input).Write),
        new(Op.Read, $"{Stateid} 5 6 7", new Read4Args(AStateid, 0x5_0000_0006, 7).Write, (ref input) => Read4Args.Read(ref input).Write),
        new(Op.Write, $"{Stateid} 0 6 2 {Name}", new Write4Args(AStateid, 6, 2, Abc).Write, (ref input) => Write4Args.Read(ref input).Write),
        new(Op.None, "3 1 0 7", new Write4Res(3, 1, 7).Write, (ref input) => Write4Res.Read(ref input).Write),
        new(Op.Create, $"2 {Name} {Mode}", new Create4Args(Nfs4FileType.Directory, Abc, AMode).Write, ReadCreate),
        new(Op.Create, $"5 1 78000000 {Name} 0 0", new Create4Args(Nfs4FileType.SymbolicLink, Abc, default) { Target = "x"u8.ToArray() }.Write, ReadCreate),
        new(Op.Create, $"4 8 9 {Name} 0 0", new Create4Args(Nfs4FileType.CharacterDevice, Abc, default) { Device = (8, 9) }.Write, ReadCreate),
        new(Op.ExchangeId, $"0 7 {Name} 101 0 0", AnExchange.Write, ReadExchange),
        new(Op.None, $"0 7 1 10000 0 0 0 {Name} 0 0", new ExchangeId4Res(7, 1, 0x1_0000, Abc, default).Write, (ref input) => ExchangeId4Res.Read(ref input).Write),
        new(
            Op.CreateSession, $"0 7 1 2 {Channel} 0 0 0 0 0 0 0 9 1 {Sys}", new CreateSession4Args(7, 1, Nfs4SessionOptions.BackChannel, AChannel, default, ACallback).Write,
            (ref input) => CreateSession4Args.Read(ref input).Write),
        new(
            Op.None, $"{Session} 7 1 {Channel} 0 0 0 0 0 0 0", new CreateSession4Res(ASession, 7, Nfs4SessionOptions.Persist, AChannel, default).Write,
            (ref input) => CreateSession4Res.Read(ref input).Write),
        new(Op.BackchannelCtl, "9 1 0", new Nfs4Callback(9, RpcCredentials.None).Write, ReadCallback),
        new(Op.BackchannelCtl, "9 0", new Nfs4Callback(9, null).Write, ReadCallback),
        new(Op.BindConnToSession, $"{Session} 3 0", new BindConnection4(ASession, 3, false).Write, (ref input) => BindConnection4.Read(ref input).Write),
        new(Op.Sequence, $"{Session} 7 2 3 1", new Sequence4Args(ASession, 7, 2, 3, true).Write, (ref input) => Sequence4Args.Read(ref input).Write),
        new(Op.None, $"{Session} 7 2 3 3 400", new Sequence4Res(ASession, 7, 2, 3, Nfs4SessionFaults.BackChannelFault).Write, (ref input) => Sequence4Res.Read(ref input).Write),
        new(Op.Open, $"0 3 1 {Owner} 0 0 {Name}", AnOpen.Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 1 1 {Mode} 0 {Name}", (AnOpen with { Create = Nfs4CreateMode.Guarded, Attributes = AMode }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 1 2 0 7 0 {Name}", (AnOpen with { Create = Nfs4CreateMode.Exclusive, Verifier = 7 }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 1 3 0 7 {Mode} 0 {Name}", (AnOpen with { Create = Nfs4CreateMode.ExclusiveWithAttributes, Verifier = 7, Attributes = AMode }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 0 1 0", (AnOpen with { Claim = Nfs4Claim.Reclaim }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 0 2 0 0 0 0 {Name}", (AnOpen with { Claim = Nfs4Claim.Delegation }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 0 3 {Name}", (AnOpen with { Claim = Nfs4Claim.EarlierDelegation }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 0 4", (AnOpen with { Claim = Nfs4Claim.Handle }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 0 5 0 0 0 0", (AnOpen with { Claim = Nfs4Claim.DelegationByHandle }).Write, ReadOpen),
        new(Op.Open, $"0 3 1 {Owner} 0 6", (AnOpen with { Claim = Nfs4Claim.EarlierDelegationByHandle }).Write, ReadOpen),
        new(Op.None, $"{Stateid} 1 0 7 0 8 24 2 0 2 0", new Open4Res(AStateid, new(true, 7, 8), 0x24, AMode.Mask, null).Write, ReadOpened),
        new(Op.None, $"{Stateid} 0 0 0 0 0 0 0 3 7", new Open4Res(AStateid, default, 0, default, Open4Res.Cancelled).Write, ReadOpened),
        new(Op.OpenDowngrade, $"{Stateid} 0 1 2", new OpenDowngrade4Args(AStateid, 1, 2).Write, (ref input) => OpenDowngrade4Args.Read(ref input).Write),
        new(Op.Close, $"0 {Stateid}", new Close4Args(AStateid).Write, (ref input) => Close4Args.Read(ref input).Write),
        new(Op.Lock, $"4 0 {Range} 1 0 {Stateid} 0 {Owner}", new Lock4Args(Nfs4LockType.WriteAndWait, false, ARange, AStateid, AnOwner).Write, ReadLock),
        new(Op.Lock, $"1 1 {Range} 0 {Stateid} 0", new Lock4Args(Nfs4LockType.Read, true, ARange, AStateid, null).Write, ReadLock),
        new(Op.LockT, $"2 {Range} {Owner}", new LockT4Args(Nfs4LockType.Write, ARange, AnOwner).Write, (ref input) => LockT4Args.Read(ref input).Write),
        new(Op.LockU, $"2 0 {Stateid} 0 7 0 8", new LockU4Args(AStateid, new(7, 8)).Write, (ref input) => LockU4Args.Read(ref input).Write),
        new(Op.None, $"{Range} 1 {Owner}", new Lock4Denied(ARange, Nfs4LockType.Read, AnOwner).Write, (ref input) => Lock4Denied.Read(ref input).Write),
        new(Op.ReadDir, "0 7 0 8 9 9 2 0 2", new ReadDir4Args(7, 8, 9, AMode.Mask).Write, (ref input) => ReadDir4Args.Read(ref input).Write),
        new(Op.GetAttr, "3 12 0 40000", Nfs4Bitmap.Of(Nfs4Attr.Type, Nfs4Attr.Size, Nfs4Attr.XattrSupport).Write, (ref input) => Nfs4Bitmap.Read(ref input).Write),
        new(Op.Verify, Mode, AMode.Write, (ref input) => Nfs4Attributes.Read(ref input).Write),
        new(Op.None, "FFFFFFFF FFFFFFFE 7", new Nfs4Time(-2, 7).Write, (ref input) => Nfs4Time.Read(ref input).Write),
        new(Op.None, $"0 1 0 2 B {Session} 7 0 0 0 0 D {Name} {Owner}", new NotifyLock4Call(1, ASession, 7, Abc, AnOwner).Write, (ref input) => NotifyLock4Call.Read(ref input).Write),
    ];

    /// <summary>Arguments without a type of their own, and forms that we read but never write.</summary>
    private static readonly (Op Operation, string Words)[] Arguments =
    [
        .. Messages.Where(message => message.Operation != Op.None).Select(message => (message.Operation, message.Words)),
        (Op.Access, "3F"), (Op.Commit, "0 1 2"), (Op.DestroyClientId, "0 7"), (Op.DestroySession, Session), (Op.FreeStateid, Stateid), (Op.GetFh, ""), (Op.Link, Name),
        (Op.Lookup, Name), (Op.LookupP, ""), (Op.NVerify, Mode), (Op.PutFh, Name), (Op.PutPubFh, ""), (Op.PutRootFh, ""), (Op.ReadLink, ""), (Op.ReclaimComplete, "1"),
        (Op.Remove, Name), (Op.Rename, $"{Name} {Name}"), (Op.RestoreFh, ""), (Op.SaveFh, ""), (Op.SecInfo, Name), (Op.SecInfoNoName, "1"), (Op.SetAttr, $"{Stateid} {Mode}"),
        (Op.TestStateid, $"2 {Stateid} {Stateid}"),
        (Op.ExchangeId, $"0 7 {Name} 101 1 1 8 2 0 8 1 {Name} {Name} 0 1 2"),
        (Op.ExchangeId, $"0 7 {Name} 101 2 0 0 1 {Name} 2 {Name} {Name} 8 9 0"),
        (Op.CreateSession, $"0 7 1 0 9 1 2 3 4 5 1 6 {Channel} 9 3 6 1 {Name} {Name} {Sys} 0"),
    ];

    [TestCaseSource(nameof(Messages))]
    public void A_message_has_the_bytes_of_the_specification_in_both_directions(Message message)
    {
        var input = new XdrInput(Bytes(message.Words));

        Assert.That(Encode(message.Write), Is.EqualTo(Bytes(message.Words)), "written");
        Assert.That(Encode(message.Read(ref input)), Is.EqualTo(Bytes(message.Words)), "read and written again");
        Assert.That(input.IsComplete);
    }

    [Test]
    public void A_message_that_is_cut_short_is_refused()
    {
        foreach (var message in Messages)
        {
            var bytes = Bytes(message.Words);
            Assert.That(Enumerable.Range(0, bytes.Length).Where(length => Rewrite(message, bytes[..length]) is not null), Is.Empty, message.ToString());
        }
    }

    [Test]
    public void Arguments_are_skipped_to_their_end_and_no_truncation_is_accepted()
    {
        foreach (var (operation, words) in Arguments)
        {
            var bytes = Bytes(words);
            Assert.That(BytesAfter(operation, [.. bytes, 0, 0, 0, 9]), Is.EqualTo(4), $"{operation} {words}");
            Assert.That(Enumerable.Range(0, bytes.Length).Select(length => BytesAfter(operation, bytes[..length])), Has.All.Null, $"{operation} {words}");
        }
    }

    [TestCase(Op.Write, $"{Stateid} 0 0 3 0", Description = "stability")]
    [TestCase(Op.Write, $"{Stateid} 0 0 0 FFFFFFFF 0", Description = "length")]
    [TestCase(Op.Sequence, $"{Session} 1 0 0 2", Description = "boolean")]
    [TestCase(Op.LockT, $"0 {Range} {Owner}", Description = "type")]
    [TestCase(Op.LockT, $"5 {Range} {Owner}", Description = "type")]
    [TestCase(Op.Open, $"0 3 0 {Owner} 1 4 0 0 0 0 4", Description = "mode of creation")]
    [TestCase(Op.Open, $"0 3 0 {Owner} 0 7 0", Description = "claim")]
    [TestCase(Op.ExchangeId, $"0 7 {Name} 0 3 0 0 0", Description = "protection")]
    [TestCase(Op.ExchangeId, $"0 7 {Name} 0 0 2 0 0 0 0 0 0 0 0 0 0", Description = "two implementations")]
    [TestCase(Op.BackchannelCtl, "9 1 3", Description = "flavor")]
    [TestCase(Op.GetAttr, "40000000 0", Description = "words")]
    [TestCase(Op.TestStateid, $"10000001 {Stateid}", Description = "a count whose bytes overflow")]
    public void A_value_outside_its_type_is_refused(Op operation, string words) => Assert.That(BytesAfter(operation, Bytes(words)), Is.Null);

    [TestCase(Op.PutFh, "", Nfs4Protocol.HandleBytesMax)]
    [TestCase(Op.LockT, $"1 {Range} 0 0", Nfs4Protocol.OpaqueBytesMax)]
    public void An_opaque_value_has_its_limit(Op operation, string before, int bytesMax)
    {
        int? After(int length) => BytesAfter(operation, [.. Bytes(before), .. Encode(writer => writer.WriteOpaque(new byte[length]))]);

        Assert.That((After(bytesMax), After(bytesMax + 1)), Is.EqualTo(((int?)0, (int?)null)));
    }

    [Test]
    public void The_first_usable_credentials_for_callbacks_are_chosen()
    {
        var input = new XdrInput(Bytes($"9 3 6 1 {Name} {Name} {Sys} 0"));

        Assert.That(Encode(Nfs4Callback.Read(ref input).Write), Is.EqualTo(Bytes($"9 1 {Sys}")));
    }

    [Test]
    public void A_bitmap_ignores_empty_words_and_does_not_forget_unknown_attributes()
    {
        var (padded, high) = (new XdrInput(Bytes("6 12 0 0 0 0 0")), new XdrInput(Bytes("6 0 0 0 0 0 1")));
        var listed = new List<Nfs4Attr>();
        foreach (var attribute in Nfs4Bitmap.Read(ref padded)) listed.Add(attribute);

        Assert.That(listed, Is.EqualTo(new[] { Nfs4Attr.Type, Nfs4Attr.Size }));
        Assert.That(Nfs4Bitmap.Read(ref high).Except(Nfs4Bitmap.Of(Enum.GetValues<Nfs4Attr>())).IsEmpty, Is.False);
    }

    [TestCase(0UL, 0UL, false)]
    [TestCase(9UL, ulong.MaxValue, true)]
    [TestCase(9UL, ulong.MaxValue - 9, true)]
    [TestCase(9UL, ulong.MaxValue - 8, false)]
    public void A_range_of_a_lock_is_not_empty_and_does_not_overflow(ulong offset, ulong length, bool isValid) =>
        Assert.That(new Nfs4LockRange(offset, length).IsValid, Is.EqualTo(isValid));

    [TestCase($"0 0 2 B 0 {Session} 1 0 0 0 D 0", Nfs4Status.Ok)]
    [TestCase($"2718 0 2 B 0 {Session} 1 0 0 0 D 2718", Nfs4Status.Ok)]
    [TestCase("2718 0 1 B 2718", Nfs4Status.Delay)]
    [TestCase("2725 0 0", Nfs4Status.MinorVersionMismatch)]
    [TestCase("0 0 1 D 0", null)]
    [TestCase("0 0 1 B", null)]
    public void The_reply_to_a_callback_says_whether_the_slot_has_advanced(string words, Nfs4Status? status) =>
        Assert.That(NotifyLock4Call.ReadSequenceStatus(Bytes(words)), Is.EqualTo(status));

    [Test]
    public void The_room_for_a_reply_counts_each_read_and_ends_at_the_limit()
    {
        var twoReads = Bytes($"0 1 2 19 {Stateid} 0 0 10000 19 {Stateid} 0 0 FFFFFFFF");
        const int Content = 0x10000 + Nfs4Protocol.TransferBytesMax;

        Assert.That(Nfs4Arguments.ReplyBytesMaxOf(twoReads, int.MaxValue), Is.InRange(Content + 44, Content + 1024));
        Assert.That(Nfs4Arguments.ReplyBytesMaxOf(twoReads, 5000), Is.EqualTo(5000));
    }

    [Test]
    public void What_is_read_from_a_damaged_message_is_written_and_read_again_without_a_change()
    {
        var (random, accepted) = (new Random(50), 0);
        for (var round = 0; round < 40_000; round++)
        {
            var message = Messages[round % Messages.Length];
            var damaged = Damage(Bytes(message.Words), random);
            if (Rewrite(message, damaged) is not { } written) continue;
            accepted++;
            Assert.That(Rewrite(message, written), Is.EqualTo(written), Convert.ToHexString(damaged));
        }

        Assert.That(accepted, Is.InRange(10_000, 39_000), "both outcomes occur");
    }

    [Test]
    public void The_room_for_the_reply_to_a_damaged_compound_is_within_the_limit()
    {
        const int Limit = 2 << 20;
        var random = new Random(51);
        for (var round = 0; round < 20_000; round++)
        {
            var operations = random.GetItems(Arguments, 4).Select(entry => $"{(uint)entry.Operation:X} {entry.Words}");
            var compound = Damage(Bytes($"0 1 4 {string.Join(' ', operations)}"), random);
            Assert.That(Nfs4Arguments.ReplyBytesMaxOf(compound, Limit), Is.InRange(Nfs4Arguments.SmallResultBytes, Limit));
        }
    }

    private static byte[] Bytes(string words) =>
        Convert.FromHexString(string.Concat(words.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => word.PadLeft(8, '0'))));

    private static byte[] Encode(Action<XdrWriter> write)
    {
        using var writer = new XdrWriter();
        write(writer);
        return writer.WrittenSpan.ToArray();
    }

    private static byte[]? Rewrite(Message message, byte[] bytes)
    {
        var input = new XdrInput(bytes);
        var write = message.Read(ref input);
        return input.Intact ? Encode(write) : null;
    }

    /// <summary>Null if the arguments are refused.</summary>
    private static int? BytesAfter(Op operation, byte[] bytes)
    {
        var input = new XdrInput(bytes);
        return Nfs4Arguments.TrySkip(operation, ref input, out _) && input.Intact ? input.Rest.Length : null;
    }

    // Whole words, because counts and discriminants are words.
    private static byte[] Damage(byte[] bytes, Random random)
    {
        string[] edges = ["0", "1", "2", "3", "6", "401", "7FFFFFFF", "80000000", "FFFFFFFF", $"{random.Next():X}"];
        for (var left = random.Next(1, 4); left > 0; left--) Bytes(edges[random.Next(edges.Length)]).CopyTo(bytes, 4 * random.Next(bytes.Length / 4));
        return bytes;
    }

    internal sealed record Message(Op Operation, string Words, Action<XdrWriter> Write, Reader Read)
    {
        public override string ToString() => $"{Write.Target!.GetType().Name} {Words}";
    }
}
