using System.Net;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nsm;
using Gateway.Protocol.Portmap;
using Gateway.Protocol.Wire;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>Mounts by system calls, so that the machine needs no NFS tools. Any thread.</summary>
internal sealed partial class LinuxMounts : IMounts
{
    // MNT_DETACH and UMOUNT_NOFOLLOW. MNT_FORCE would also fail the requests of other claims, which share the superblock.
    private const int Detach = 2 | 8;

    private static readonly TimeSpan PortmapTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Reads the lines of /proc/self/mounts.</summary>
    public static IReadOnlyList<MountEntry> Parse(IEnumerable<string> lines) =>
    [
        .. lines.Select(line => line.Split(' ')).Where(fields => fields is [_, _, "nfs", _, ..])
            .Select(fields => new MountEntry(Unescape(fields[0]), Unescape(fields[1]), fields[3].Split(',')[0] == "ro")),
    ];

    public IReadOnlyList<MountEntry> List() => Parse(File.ReadLines("/proc/self/mounts"));

    public void Mount(NfsMount mount, string target)
    {
        // Without it the mount would succeed, and every lock fail.
        if (mount.HasLocks && !HasStatusMonitorAsync().GetAwaiter().GetResult())
            throw new MountException(MountException.NoLocks, "locks need rpcbind and rpc.statd, which do not run on this machine");

        Check(Mount(mount.Source, target, "nfs", mount.Flags, mount.DataFor(Dns.GetHostAddresses(mount.Server.Host)[0])));
    }

    public void Unmount(string target) => Check(Unmount(target, Detach));

    public MountUsage Measure(string target)
    {
        // struct statvfs of 64-bit Linux: f_bsize, f_frsize, f_blocks, f_bfree, f_bavail, f_files, f_ffree, …
        Span<long> status = stackalloc long[14];
        Check(StatVfs(target, status));
        return new MountUsage(status[2] * status[1], status[3] * status[1], status[4] * status[1], status[5], status[6]);
    }

    private static async Task<bool> HasStatusMonitorAsync()
    {
        using var limit = new CancellationTokenSource(PortmapTimeout);
        try
        {
            using var mapper = await RpcClient.ConnectAsync(
                new IPEndPoint(IPAddress.Loopback, PortmapProtocol.Port), RpcCredentials.None, reservedPort: false, limit.Token);
            return await mapper.GetPortAsync(NsmProtocol.Program, NsmProtocol.Version, limit.Token) != 0;
        }
        catch (Exception error) when (RpcClient.IsFailure(error))
        {
            return false;
        }
    }

    private static void Check(int result)
    {
        if (result != 0) throw new MountException(Marshal.GetLastPInvokeError(), Marshal.GetLastPInvokeErrorMessage());
    }

    private static string Unescape(string field) => Octal().Replace(field, match => $"{(char)Convert.ToInt32(match.Value[1..], 8)}");

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Octal();

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string source, string target, string type, ulong flags, string data);

    [LibraryImport("libc", EntryPoint = "umount2", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unmount(string target, int flags);

    [LibraryImport("libc", EntryPoint = "statvfs", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVfs(string path, Span<long> status);
}
