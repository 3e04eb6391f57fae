using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Acknowledgments of oplock breaks (MS-SMB2 3.3.5.22.1).</summary>
public sealed class OplockBreakCommandTests : RequestHost
{
    private const byte LevelTwo = 1;
    private const byte Exclusive = 8;
    private const byte Batch = 9;

    [TestCase(0), TestCase(LevelTwo), TestCase(Batch)]
    public void Without_a_break_there_is_nothing_to_acknowledge(byte oplock) =>
        Assert.That(Acknowledge(Alice.CreateFile("f", oplock: oplock), 0).Status, Is.EqualTo(NtStatus.InvalidDeviceState));

    [TestCase(Batch, Batch, NtStatus.InvalidOplockProtocol)]
    [TestCase(Exclusive, Exclusive, NtStatus.InvalidOplockProtocol)]
    [TestCase(Batch, LeaseLevel, NtStatus.InvalidParameter)]
    [TestCase(Batch, Exclusive, NtStatus.Success)]
    public void A_level_that_is_too_high_ends_the_oplock(byte oplock, byte level, NtStatus status)
    {
        var file = Alice.CreateFile("f", oplock: oplock);
        var other = Enter(2);
        var waiting = other.Send(Smb2Command.Create, Bodies.Create("f"));
        Alice.AwaitNotification();

        Assert.That(Acknowledge(file, level).Status, Is.EqualTo(status));
        Assert.That(other.Await(waiting).Status, Is.EqualTo(NtStatus.Success));
        Assert.That(Host.Server.Opens.ListAll().Select(open => (byte)open.File!.Caching.Oplock), Is.All.Zero);
    }

    private SmbReply Acknowledge(SmbFileId file, byte level) =>
        Alice.Ask(Smb2Command.OplockBreak, Bodies.OplockAcknowledgment(file, level));
}
