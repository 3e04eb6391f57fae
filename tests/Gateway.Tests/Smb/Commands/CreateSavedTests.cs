using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Durable handles of an ordinary share at the next owner of the volume.</summary>
public sealed class CreateSavedTests : PersistentHost
{
    private const byte Batch = 9;
    private const uint DeleteOnClose = 0x1000;

    private static byte[] Lease => Bodies.LeaseContext(LeaseKey, 7);

    [Test]
    public async Task A_handle_of_version_2_is_reconnected_by_its_user_and_stays_durable()
    {
        var file = await SaveAsync(Body(flags: 0, lease: Lease));
        await FailOverAsync();

        Reconnect(Enter(user: "bob", share: SmbHost.Share), file, flags: 0, lease: Lease).Require(NtStatus.AccessDenied);
        Reconnect(Enter(client: 2, share: SmbHost.Share), file, flags: 0, lease: Lease).Require(NtStatus.ObjectNameNotFound);
        var session = Enter(share: SmbHost.Share);
        var again = Reconnect(session, file, flags: 0, lease: Lease).Require(NtStatus.Success);
        Assert.That(BitConverter.ToUInt32(again.CreateContext("RqLs")!, 16), Is.EqualTo(7));
        session.WriteFile(again.FileId, 0, "x"u8);

        await FailOverAsync();
        Reconnect(Enter(share: SmbHost.Share), file, flags: 0, lease: Lease).Require(NtStatus.Success);
    }

    [Test]
    public async Task A_handle_of_version_1_is_reconnected()
    {
        var file = await SaveAsync(Bodies.Create("f", oplock: Batch, contexts: Bodies.CreateContext("DHnQ", new byte[16])));
        await FailOverAsync();

        Enter(share: SmbHost.Share).Ask(Smb2Command.Create, Bodies.Create("f", contexts: Bodies.ReconnectContextV1(file)))
            .Require(NtStatus.Success);
    }

    [Test]
    public async Task A_handover_keeps_a_young_handle_that_deletes_on_close()
    {
        var file = Enter(share: SmbHost.Share).Ask(Smb2Command.Create, Body(flags: 0, lease: Lease, options: DeleteOnClose)).FileId;
        Host.Tree.Opens.Saver.IsHandingOver = true;
        await Host.Server.EndVolumeAsync(Host.Tree);
        await FailOverAsync();

        var session = Enter(share: SmbHost.Share);
        session.CloseFile(Reconnect(session, file, flags: 0, lease: Lease).Require(NtStatus.Success).FileId);
        Assert.That(session.Exists("f"), Is.False);
    }

    [Test]
    public async Task A_share_that_became_read_only_meanwhile_does_not_return_a_handle_that_writes()
    {
        var file = await SaveAsync(Body(flags: 0, lease: Lease));
        await FailOverAsync(isReadOnly: true);

        Reconnect(Enter(share: SmbHost.Share), file, flags: 0, lease: Lease).Require(NtStatus.ObjectNameNotFound);
    }

    private async Task<SmbFileId> SaveAsync(byte[] create)
    {
        var file = Enter(share: SmbHost.Share).Ask(Smb2Command.Create, create).Require(NtStatus.Success).FileId;
        await Host.Tree.Opens.Saver.SaveAllAsync();
        return file;
    }
}
