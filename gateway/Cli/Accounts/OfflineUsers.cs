using System.Runtime.InteropServices;
using Gateway.Cli.Calls;
using Gateway.Cluster;
using Gateway.Operations;
using Gateway.Replication.Control;
using Gateway.Users;

namespace Gateway.Cli.Accounts;

/// <summary>Changes the users in the files of a gateway that is not running.</summary>
internal static partial class OfflineUsers
{
    private const int StatusBytes = 256;
    private const int OwnerOffset = 20;
    private const uint OwnerMask = 0x8;
    private const int CurrentDirectory = -100; // AT_FDCWD

    /// <exception cref="StartException">No gateway has run in the directory, or one is running but unreachable.</exception>
    public static async Task UseAsync(GatewayPlace place, Func<UserOperations, IControlPlane, Task> use)
    {
        var (data, _, secret) = place;
        var directory = ClusterControl.DirectoryIn(data);
        if (!Directory.Exists(directory))
            throw new StartException($"no gateway answers, and none has run in {data}");
        RequireOwner(directory);
        try
        {
            using var control = EmbeddedControlPlane.Open(directory);
            var users = new UserDirectory(control, new UserSecrets(secret), TimeProvider.System);
            await use(new UserOperations(users), control);
        }
        catch (Exception error) when (error is ControlPlaneException or UnauthorizedAccessException)
        {
            throw new StartException($"no gateway answers on that port, and its files cannot be changed: {error.Message}", error);
        }
    }

    // Root must not replace the files: they would belong to root, and the gateway could no longer read them.
    private static void RequireOwner(string directory)
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        if (!Environment.IsPrivilegedProcess || StatX(CurrentDirectory, directory, 0, OwnerMask, status) != 0) return;

        var owner = BitConverter.ToUInt32(status[OwnerOffset..]);
        if (owner != 0)
            throw new StartException($"{directory} belongs to the user with uid {owner}: run this as that user, or start the gateway");
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatX(int directory, string path, int flags, uint mask, Span<byte> status);
}
