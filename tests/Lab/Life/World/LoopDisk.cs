using System.Globalization;
using System.Runtime.InteropServices;

namespace Gateway.Lab.Life.World;

/// <summary>An ext4 file system on a loop device, and what can happen to a disk.</summary>
internal sealed partial class LoopDisk : IDisposable
{
    // EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: nothing more reaches the device, and every call fails.
    private const uint Shutdown = 0x8004_587D;
    private const uint WithoutFlush = 2;

    private bool _isFrozen;

    public LoopDisk(string point, int mebibytes)
    {
        Point = point;
        HostCommand.Run("truncate", "-s", string.Create(CultureInfo.InvariantCulture, $"{mebibytes}M"), Image);
        HostCommand.Run("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "lazy_itable_init=0,lazy_journal_init=1", Image);
        Mount();
    }

    public string Point { get; }

    private string Image => Point + ".image";

    private string Filler => Path.Combine(Point, "filler");

    /// <summary>Every call fails from now on, until <see cref="CutPower"/>.</summary>
    public void Fail()
    {
        using var file = File.OpenHandle(Path.Combine(Point, "handle"));
        var flags = WithoutFlush;
        if (Control(file, Shutdown, ref flags) != 0) throw new IOException($"shutdown of {Point}: errno {Marshal.GetLastPInvokeError()}");
        HasFailed = true;
    }

    public bool HasFailed { get; private set; }

    /// <summary>Drops all that was not flushed. No process may use the disk.</summary>
    public void CutPower()
    {
        Unmount();

        // While another process still holds the file system that was shut down, mount would take its loop device and return that one.
        if (!SpinWait.SpinUntil(() => HostCommand.Run("losetup", "--associated", Image).Length == 0, LabMachines.StepMax))
            throw new IOException($"{Image} is still in use");

        Mount();
    }

    /// <summary>Every write waits until <see cref="Thaw"/>.</summary>
    public void Freeze()
    {
        HostCommand.Run("fsfreeze", "--freeze", Point);
        _isFrozen = true;
    }

    public void Thaw()
    {
        if (_isFrozen) HostCommand.Run("fsfreeze", "--unfreeze", Point);
        _isFrozen = false;
    }

    /// <summary>Another program takes all free space, until <see cref="Free"/>.</summary>
    public void Fill() => DiskFiller.Fill(Filler);

    public void Fill(int mebibytesLeft) => DiskFiller.Leave(Filler, (long)mebibytesLeft << 20);

    public void Free() => File.Delete(Filler);

    /// <summary>Takes a snapshot of the running disk, as a hypervisor does.</summary>
    public void SaveAs(string image)
    {
        Freeze();
        try
        {
            HostCommand.Run("cp", "--sparse=always", Image, image);
        }
        finally
        {
            Thaw();
        }
    }

    /// <summary>Takes the content of a snapshot, which is used up. No process may use the disk.</summary>
    public void RestoreFrom(string image)
    {
        Unmount();
        File.Move(image, Image, overwrite: true);
        Mount();
    }

    public void Dispose()
    {
        Unmount();
        File.Delete(Image);
    }

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeHandle file, nuint request, ref uint flags);

    private void Mount()
    {
        Directory.CreateDirectory(Point);
        HostCommand.Run("mount", "-o", "loop", Image, Point);
        HasFailed = false;

        // Fail needs a file to open, also when the disk is full.
        File.WriteAllBytes(Path.Combine(Point, "handle"), []);
    }

    private void Unmount()
    {
        Thaw();
        if (!HasFailed) Fail();

        // The disk is busy until the kernel has taken the last killed process away.
        var unmounted = (Code: -1, Output: "");
        SpinWait.SpinUntil(() => (unmounted = HostCommand.Try("umount", Point)).Code == 0, LabMachines.StepMax);
        if (unmounted.Code != 0) throw new IOException(unmounted.Output);

        // This also takes the mount from every other mount namespace that has a copy of it.
        Directory.Delete(Point);
    }
}
