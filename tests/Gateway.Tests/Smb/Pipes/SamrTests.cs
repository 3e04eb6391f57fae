using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Dssetup;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Samr;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Pipes;
using static Gateway.Protocol.Samr.SamrOperation;

namespace Gateway.Tests.Smb.Pipes;

/// <summary>Handles, pages and bad input. AccountNameTests has Samba's client read the structures.</summary>
internal sealed class SamrTests : PipeFixture
{
    private const uint Eve = 3002;

    [Test]
    public async Task AnonymousCallersGetNoAccounts()
    {
        Directory.AllowsAnonymousList = true;
        Assert.That((TryOpen("samr", Nobody, out _), TryOpen("dssetup", Nobody, out _)), Is.EqualTo((NtStatus.AccessDenied, NtStatus.AccessDenied)));
        foreach (var syntax in new[] { SamrProtocol.Syntax, DssetupProtocol.Syntax })
        {
            using var pipe = await BindAsync("srvsvc", syntax, Nobody);
            Assert.That(await FaultAsync(pipe, Request(0, new byte[8])), Is.EqualTo(DceFaultStatus.UnknownInterface));
        }
    }

    [TestCase(0u, 5000)]
    [TestCase(4000u, 100)]
    [TestCase(uint.MaxValue, 5)]
    public async Task EveryUserIsListedOnceAlthoughOthersAreRemovedMeanwhile(uint bytesMax, int pagesMax)
    {
        var count = bytesMax == 0 ? 20 : 2500;
        Directory.Users.Clear();
        Directory.Users.AddRange(Enumerable.Range(0, count).Select(index => new LocalAccount($"person {index}", (uint)index, 100, [])));
        using var pipe = await BindAsync("samr", SamrProtocol.Syntax);
        var domain = await OpenDomainAsync(pipe);
        var (listed, context, pages, status) = (new List<uint>(), 0u, 0, NtStatus.MoreEntries);
        for (; status == NtStatus.MoreEntries; pages++)
        {
            var answer = await CallAsync(pipe, (ushort)EnumerateUsers, Stub(domain, context, 0, bytesMax));
            (context, status) = (BitConverter.ToUInt32(answer), StatusOf(answer));
            listed.AddRange(Enumerable.Range(0, BitConverter.ToInt32(answer, 8)).Select(index => BitConverter.ToUInt32(answer, 20 + (12 * index))));
            Directory.Users.RemoveAt(0);
        }

        Assert.That(listed, Is.EqualTo(Enumerable.Range(0, count).Select(uid => 1000 + (2 * uid))));
        Assert.That(pages, Is.InRange(3, pagesMax));
    }

    [Test]
    public async Task AHandleIsValidOnlyForItsKindAndUntilItIsClosed()
    {
        using var pipe = await BindAsync("samr", SamrProtocol.Syntax);
        var user = HandleOf(await CallAsync(pipe, (ushort)OpenUser, Stub(await OpenDomainAsync(pipe), 0, Eve)));
        Assert.That(await FaultAsync(pipe, Request((ushort)EnumerateUsers, Stub(user, 0, 0, 0).Written.Span)), Is.EqualTo(DceFaultStatus.ContextMismatch));
        Assert.That(await FaultAsync(pipe, Request((ushort)GetMembersInAlias, Stub(user).Written.Span)), Is.EqualTo(DceFaultStatus.ContextMismatch));

        Directory.Users.RemoveAt(1);
        Assert.That(StatusOf(await CallAsync(pipe, (ushort)QueryInformationUser, Stub(user, 21))), Is.EqualTo(NtStatus.NoSuchUser));
        Assert.That(StatusOf(await CallAsync(pipe, (ushort)CloseHandle, Stub(user))), Is.EqualTo(NtStatus.Success));
        Assert.That(await FaultAsync(pipe, Request((ushort)CloseHandle, Stub(user).Written.Span)), Is.EqualTo(DceFaultStatus.ContextMismatch));
    }

    [Test]
    public async Task AnAliasHasItsNameAndTheNumberOfItsMembers()
    {
        using var pipe = await BindAsync("samr", SamrProtocol.Syntax);
        var alias = HandleOf(await CallAsync(pipe, (ushort)OpenAlias, Stub(await OpenDomainAsync(pipe), 0, 1401)));
        var answer = await CallAsync(pipe, (ushort)QueryInformationAlias, Stub(alias, 1));

        // The pointer, the level, the head of the name, the members, the head of the comment, the two texts, the status.
        var reader = new NdrReader(answer.AsSpan(16));
        var members = reader.ReadUInt32();
        reader.ReadBytes(8);
        Assert.That((members, reader.ReadString(64), reader.ReadString(64), reader.ReadUInt32(), reader.BytesLeft), Is.EqualTo((1u, "finance", "", 0u, 0)));
    }

    [Test]
    public async Task NoLevelWithAPasswordIsAnswered([Values(18u, 23u, 24u, 25u, 26u, 31u, 32u)] uint level)
    {
        using var pipe = await BindAsync("samr", SamrProtocol.Syntax, Root);
        var user = HandleOf(await CallAsync(pipe, (ushort)OpenUser, Stub(await OpenDomainAsync(pipe), 0, Eve)));
        var answer = await CallAsync(pipe, (ushort)QueryInformationUser, Stub(user, level));
        Assert.That((answer.Length, StatusOf(answer)), Is.EqualTo((8, NtStatus.InvalidInfoClass)));
    }

    [Test]
    public async Task AnyOperationWithAnyParametersIsAnswered()
    {
        var random = new Random(6);
        uint[] words = [0, 0, 0, 1, 1, 2, 3, 21, 1000, 1401, Eve, 0x20002, uint.MaxValue];
        for (ushort operation = 0; operation < 80; operation++)
        {
            using var pipe = await BindAsync("samr", SamrProtocol.Syntax);
            var domain = await OpenDomainAsync(pipe);
            List<PolicyHandle> handles = [domain, HandleOf(await CallAsync(pipe, (ushort)Connect, Stub(null, 0, 0)))];
            foreach (var (open, id) in new[] { (OpenUser, Eve), (OpenGroup, 1401u), (OpenAlias, 1401u) })
                handles.Add(HandleOf(await CallAsync(pipe, (ushort)open, Stub(domain, 0, id))));
            for (var round = 0; round < 500; round++)
            {
                var stub = Stub(handles[round % handles.Count], random.GetItems(words, random.Next(12)));
                var answer = await TransceiveAsync(pipe, Request(operation, stub.Written.Span));
                Assert.That((DcePduType)answer[2], Is.AnyOf(DcePduType.Fault, DcePduType.Response));
            }
        }
    }

    private static NdrWriter Stub(PolicyHandle? handle, params uint[] numbers)
    {
        var stub = new NdrWriter();
        handle?.Write(stub);
        foreach (var number in numbers) stub.WriteUInt32(number);
        return stub;
    }

    private static PolicyHandle HandleOf(byte[] answer)
    {
        Assert.That(StatusOf(answer), Is.EqualTo(NtStatus.Success));
        return new PolicyHandle(new Guid(answer.AsSpan(4, 16)));
    }

    private static NtStatus StatusOf(byte[] answer) => (NtStatus)BitConverter.ToUInt32(answer, answer.Length - 4);

    private async Task<PolicyHandle> OpenDomainAsync(Pipe pipe)
    {
        var stub = Stub(HandleOf(await CallAsync(pipe, (ushort)Connect, Stub(null, 0, 0))), 0, 4);
        stub.WriteBytes(Directory.Sids.Domain.ToBytes());
        return HandleOf(await CallAsync(pipe, (ushort)OpenDomain, stub));
    }
}
