using System.Net;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.Smb.Connections;
using Gateway.SmbClient;
using Gateway.Tests.Smb;

namespace Gateway.Tests.MacOS;

/// <summary>With multichannel, a Mac unmounts at a reconnect unless the address that it dialled is listed (smb2_mc_update_main_channel).</summary>
public sealed class ReconnectTests
{
    private static readonly byte[] QueryInterfaces = Bodies.Ioctl((uint)FileControlCode.QueryNetworkInterfaces, SmbFileId.Related, []);

    [Test]
    public async Task Multichannel_can_be_turned_off_for_address_translation([Values] bool isOn)
    {
        await using var host = await SmbHost.StartAsync(SmbHost.DefaultOptions with { OffersChannels = isOn });
        using var mac = host.Open(1);
        using var second = new SmbSession(host.Address, new SmbSessionOptions { Client = new Guid(1, 0, 0, new byte[8]) });

        Assert.That(((Smb2Capabilities)second.Negotiate().U32(24)).HasFlag(Smb2Capabilities.MultiChannel), Is.EqualTo(isOn));
        Assert.That(mac.Ask(Smb2Command.Ioctl, QueryInterfaces).Status, Is.EqualTo(isOn ? NtStatus.Success : NtStatus.NotSupported));
        Assert.That(second.Bind(mac, SmbHost.User, SmbHost.Password).Status, Is.EqualTo(isOn ? NtStatus.Success : NtStatus.RequestNotAccepted));
    }

    [TestCase("fe80::1%1"), TestCase("192.0.2.77"), TestCase("127.0.0.9"), TestCase("127.0.0.1")]
    public void The_address_that_was_reached_is_listed_first(string reached)
    {
        var listed = ChannelAddresses.List(IPAddress.IPv6Any, IPAddress.Parse(reached));
        Assert.That(listed[0].Address, Is.EqualTo(IPAddress.Parse(reached)));
        Assert.That(listed[0].Index, Is.Not.Zero);
        Assert.That(listed.Select(entry => entry.Address), Is.Unique);
    }

    [TestCase(0x0202), TestCase(0x0210)]
    public async Task The_list_does_not_depend_on_the_dialect(int dialect)
    {
        await using var host = await SmbHost.StartAsync();
        using var session = host.Open(1, dialects: (ushort)dialect);
        Assert.That(session.Ask(Smb2Command.Ioctl, QueryInterfaces).Status, Is.EqualTo(NtStatus.Success));
    }
}
