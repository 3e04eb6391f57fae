using System.Security.Cryptography;
using System.Text;

namespace Gateway.Replication.Disks;

/// <summary>
/// Names the file system below a directory, so that processes can tell whether they share its space: alike in all processes
/// and containers of a machine, different on any two machines.
/// </summary>
/// <remarks>Holds until the machine starts again.</remarks>
internal static class FileSystemId
{
    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";

    /// <summary>The id; <see cref="Guid.Empty"/> when the kernel does not say enough.</summary>
    /// <param name="mounts">The text of the <see cref="MountTable"/>.</param>
    /// <param name="path">Absolute, without symbolic links.</param>
    /// <param name="bootId">Random, of the kernel: it tells machines apart, and is the same in all containers of one.</param>
    /// <param name="totalBytes">Size of the file system.</param>
    public static Guid Of(string mounts, string path, string bootId, long totalBytes)
    {
        if (bootId.Length == 0 || MountTable.Find(mounts, path) is not { } mount) return Guid.Empty;

        var name = mount.Type switch
        {
            // Every dataset has a device number of its own; the pool has the space.
            "zfs" => $"zfs {mount.Source.Split('/')[0]}",

            // Every container has one. The file system below is not visible, but all of them lie on the disk of the containers' images.
            "overlay" => $"overlay {totalBytes}",
            _ => mount.Device,
        };
        return new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{bootId} {name}")).AsSpan(0, 16));
    }

    /// <summary>The id of the running kernel; empty where it shows none.</summary>
    public static string ReadBootId() => File.Exists(BootIdPath) ? File.ReadAllText(BootIdPath).Trim() : "";
}
