using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

[TestFixture]
public sealed class WriteCommandTests
{
    private const uint ExclusiveAtOnce = 0x12;
    private const int Length = 8 << 20;
    private const ushort Charge = Length >> 16;

    [TestCase(0UL), TestCase(Length - 1UL)]
    public async Task ALongWriteThatMeetsALockChangesNothing(ulong locked)
    {
        await using var host = await SmbHost.StartAsync();
        using var session = host.Open(1);
        var file = session.CreateFile("f");
        session.WriteFile(file, 100, "old"u8);
        session.Ask(Smb2Command.Lock, Bodies.Lock(session.CreateFile("f"), (locked, 1UL, ExclusiveAtOnce))).Require(NtStatus.Success);

        var reply = session.Ask(Smb2Command.Write, Bodies.Write(file, 0, new byte[Length]), Charge);

        Assert.That(reply.Status, Is.EqualTo(NtStatus.FileLockConflict));
        Assert.That(session.ReadFile(file, 100, 10), Is.EqualTo("old"u8.ToArray()));
    }
}
