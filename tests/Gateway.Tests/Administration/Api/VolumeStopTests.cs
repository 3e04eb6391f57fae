using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Administration.Api;

/// <summary>A volume is stopped and started while clients of every kind use it.</summary>
public sealed class VolumeStopTests : ApiFixture
{
    [Test]
    public async Task A_stopped_volume_admits_only_administrators_until_it_is_started()
    {
        var person = await AddPersonAsync("ann", "operator");
        using var nfs = Mount();
        using var smb = OpenSmb("ann");
        var file = nfs.Create(nfs.Root, "f").Handle!.Value;
        nfs.Write(file, 0, "buffered"u8.ToArray(), Nfs3Stability.Unstable);

        Assert.That(await StatusAsync("POST volumes/files/stop?force=true", null, person), Is.EqualTo(403));
        Assert.That(await StatusAsync("POST volumes/files/stop"), Is.EqualTo(409));
        Assert.That(nfs.Read(file, 0, 8).Status, Is.EqualTo(Nfs3Status.Ok));

        await ChangeAsync("POST volumes/files/stop?force=true");
        await ChangeAsync("POST volumes/files/stop");
        Assert.That((bool?)(await AskAsync("GET volumes/files"))["isStopped"], Is.True);
        Assert.That(nfs.Read(file, 0, 8).Status, Is.EqualTo(Nfs3Status.Access));
        Assert.That(() => Mount(), Throws.InstanceOf<IOException>());
        smb.Connect("files").Require(NtStatus.BadNetworkName);
        Assert.That(await StatusAsync("GET volumes/files/files?path=/", null, person), Is.EqualTo(409));
        Assert.That(await StatusAsync("GET volumes/files/files?path=/"), Is.EqualTo(200));

        // A change of the shares must not open it.
        await ChangeAsync("PUT shares/other", new { volume = "files" });
        smb.Connect("other").Require(NtStatus.BadNetworkName);

        await ChangeAsync("POST volumes/files/start");
        Assert.That((await AskAsync("GET volumes/files"))["isStopped"], Is.Null);
        Assert.That(nfs.Read(file, 0, 8).Content.ToArray(), Is.EqualTo("buffered"u8.ToArray()));
        smb.Connect("files").Require(NtStatus.Success);
        Assert.That(await StatusAsync("GET volumes/files/files?path=/", null, person), Is.EqualTo(200));
    }

    [Test]
    public async Task An_unknown_volume_is_not_found([Values("stop", "start")] string verb) =>
        Assert.That(await StatusAsync($"POST volumes/none/{verb}"), Is.EqualTo(404));

    private async Task ChangeAsync(string operation, object? body = null) => Assert.That(await StatusAsync(operation, body), Is.InRange(200, 204));
}
