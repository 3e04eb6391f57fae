namespace Gateway.Lab.Guides;

/// <summary>Runs the commands of the page on encryption as they are printed.</summary>
[TestFixture, Category("Lab")]
public sealed class EncryptionGuideTests : OperateFixture
{
    /// <summary>That machine is a guest kernel, because the host may have no dm-crypt.</summary>
    [Test]
    public async Task A_machine_with_an_encrypted_disk_joins()
    {
        // User-Mode Linux has little address space, changes page permissions slowly, and has no udev.
        var runtime = Path.GetFullPath("../../..", System.Runtime.InteropServices.RuntimeEnvironment.GetRuntimeDirectory());
        var environment = $"export DOTNET_ROOT={runtime} DOTNET_EnableWriteXorExecute=0 DOTNET_GCHeapHardLimit=20000000 DM_DISABLE_UDEV=1\n";
        var guest = await AddGuestAsync();
        await guest.RunAsync(environment + """
            hostname d; modprobe -a loop dm-crypt xts ecb
            truncate -s 4G $LAB_WORK/sdb; disk=$(losetup --find --show $LAB_WORK/sdb)
            cryptsetup() { command cryptsetup "$@" <<< passphrase; }

            """ + new GuidePage("operate/encryption.md")["format"].Replace("/dev/sdb", "$disk").Replace("luksFormat", "luksFormat --pbkdf pbkdf2"));

        var program = Path.Combine(LabRun.Repository, "artifacts/publish/");
        await guest.RunAsync($"{environment}{program}{await InviteAsync()} --data /var/lib/nasgate > $LAB_WORK/nasgate.log 2>&1 &");
        var status = "";
        await Poll.UntilAsync(async () => (status = await TypeAsync('b', "sleep 3; nasgate status")).Contains("LUKS on gateway d"), TimeSpan.FromMinutes(5));
        Assert.That(status, Does.Contain("LUKS on gateway d"), await guest.RunAsync("cat $LAB_WORK/nasgate.log"));
    }
}
