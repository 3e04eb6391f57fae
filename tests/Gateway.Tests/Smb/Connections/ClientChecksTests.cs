using System.Net;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.Smb.Connections;
using Gateway.SmbClient;
using Gateway.Tests.Smb.Commands;

namespace Gateway.Tests.Smb.Connections;

/// <summary>What a client is told about the server, and which clients are refused.</summary>
public sealed class ClientChecksTests : RequestHost
{
    [Test]
    public void A_validation_without_room_for_the_answer_ends_the_connection()
    {
        var session = Enter(2, dialects: 0x0302);
        var input = new MessageWriter().U32(0x7F).Bytes(new Guid(2, 0, 0, new byte[8]).ToByteArray()).U16(1).U16(1).U16(0x0302).ToArray();
        byte[] Validate(uint space) => Bodies.Ioctl((uint)FileControlCode.ValidateNegotiate, SmbFileId.Related, input, space);

        session.Ask(Smb2Command.Ioctl, Validate(24)).Require(NtStatus.Success);
        session.Send(Smb2Command.Ioctl, Validate(23));
        Assert.That(session.Receive(), Is.Null);
    }

    [Test]
    public void A_client_has_one_dialect()
    {
        Assert.That(() => Enter(dialects: 0x0300), Throws.TypeOf<SmbStatusException>().With.Message.Contains("UserSessionDeleted"));
        Assert.That(Enter().Exists(""));
        Assert.That(Enter(user: "bob", dialects: 0x0300).Exists(""), "a ClientGuid locks no other user out");
    }

    [Test]
    public async Task A_device_with_only_SMB1_is_named_once()
    {
        byte[] negotiate = [0xFF, .. "SMB"u8, 0x72, .. new byte[28], 12, 0, 2, .. "NT LM 0.12\0"u8];
        for (var attempt = 0; attempt < 2; attempt++)
        {
            using var client = await Host.ConnectAsync();
            await client.SendAsync(negotiate);
            Assert.That(await client.IsClosedAsync());
        }

        Assert.That(Host.Log.Lines.Single(), Does.Contain("127.0.0.1").And.Contain("only SMB1").And.Contain("Enable SMB2"));
    }

    [Test]
    public async Task A_device_with_NTLMv1_is_named()
    {
        using var client = await Host.ConnectAsync();
        await client.NegotiateAsync(Smb2Dialect.Smb210);
        var ntlm = new Authentication.NtlmClient { User = SmbHost.User, Password = SmbHost.Password, UsesNtlmV1 = true };
        var first = await client.AskAsync(Smb2Command.SessionSetup, SmbTestClient.SetupBody(ntlm.RawNegotiate));
        Assert.That(SessionSetupResponse.TryParse(first, out _, out var challenge));
        var answer = ntlm.RawAnswer(challenge.ToArray());
        client.SessionId = SmbTestClient.Header(first).SessionId;
        var last = await client.AskAsync(Smb2Command.SessionSetup, SmbTestClient.SetupBody(answer));

        Assert.That(SmbTestClient.Status(last), Is.EqualTo(NtStatus.LogonFailure));
        Assert.That(Host.Log.Lines.Single(), Does.Contain("alice from 127.0.0.1").And.Contain("NTLMv1").And.Contain("Enable NTLMv2"));
    }

    [Test]
    public void Channels_are_offered_where_the_server_listens_with_the_index_of_the_device()
    {
        Host.Server.ListenAddress = IPAddress.Loopback;
        Assert.That(Interfaces().Select(entry => entry.Address), Is.EqualTo(new[] { IPAddress.Loopback }));

        Host.Server.ListenAddress = IPAddress.IPv6Any;
        Assert.That(Interfaces().Select(entry => entry.Index), Is.Not.Empty.And.All.EqualTo(1));
    }

    [TestCase("192.0.2.2", "0.0.0.0", true)]
    [TestCase("2001:db8::1", "0.0.0.0", false)]
    [TestCase("2001:db8::1", "::", true)]
    [TestCase("192.0.2.2", "::", true)]
    [TestCase("192.0.2.2", "192.0.2.1", false)]
    [TestCase("127.0.0.1", "::", false)]
    [TestCase("fe80::1", "::", false)]
    public void Another_machine_is_offered_what_it_can_reach(string address, string listen, bool isOffered) => Assert.That(
        ChannelAddresses.IsOffered(IPAddress.Parse(address), IPAddress.Parse(listen), IPAddress.Parse("192.0.2.1")), Is.EqualTo(isOffered));

    [Test]
    public void A_device_with_several_receive_queues_scales()
    {
        var device = Directory.CreateTempSubdirectory();
        try
        {
            device.CreateSubdirectory("queues/rx-0");
            Assert.That(ChannelAddresses.CapabilityOf(device.FullName), Is.EqualTo(NetworkInterfaceCapability.None));
            device.CreateSubdirectory("queues/rx-1");
            Assert.That(ChannelAddresses.CapabilityOf(device.FullName), Is.EqualTo(NetworkInterfaceCapability.ReceiveSideScaling));
        }
        finally
        {
            device.Delete(recursive: true);
        }
    }

    private List<NetworkInterfaceAddress> Interfaces()
    {
        var reply = Alice.Ask(Smb2Command.Ioctl, Bodies.Ioctl((uint)FileControlCode.QueryNetworkInterfaces, SmbFileId.Related, []));
        var output = reply.Require(NtStatus.Success).Body[48..];
        var entries = new List<NetworkInterfaceAddress>();
        while (NetworkInterfaceAddress.TryTake(ref output, out var entry)) entries.Add(entry!);
        return entries;
    }
}
