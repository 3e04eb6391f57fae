using System.Net.Sockets;
using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>Mounts and unmounts claims. The kernel's table is the only state, so every call can be repeated after a crash.</summary>
/// <remarks>One call at a time for a target. All failures are <see cref="RpcException"/>s.</remarks>
internal sealed class ClaimMounts(IMounts mounts)
{
    /// <param name="isExclusive">The claim may have only one target on this machine.</param>
    public void Publish(NfsMount mount, string target, bool isExclusive)
    {
        var all = mounts.List();
        if (all.LastOrDefault(entry => entry.Target == target) is { } present)
        {
            if (present == new MountEntry(mount.Source, target, mount.IsReadOnly)) return;
            throw CsiErrors.Of(StatusCode.AlreadyExists, $"{present.Source} is mounted there, {(present.IsReadOnly ? "ro" : "rw")}");
        }

        if (isExclusive && all.Any(entry => entry.Source == mount.Source))
            throw CsiErrors.Of(StatusCode.FailedPrecondition, "the volume is mounted already, and its access mode allows only one mount");

        try
        {
            Directory.CreateDirectory(target);
            mounts.Mount(mount, target);
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException)
        {
            var (code, hint) = Explain((error as MountException)?.Errno);
            throw CsiErrors.Of(code, $"cannot mount {mount.Source}: {error.Message}; {hint}");
        }
    }

    public void Unpublish(string target)
    {
        try
        {
            foreach (var _ in mounts.List().Where(entry => entry.Target == target)) mounts.Unmount(target);

            // Only if it is empty: whatever is in it may be somebody's files.
            if (Directory.Exists(target)) Directory.Delete(target);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw CsiErrors.Of(StatusCode.Internal, $"cannot remove {target}: {error.Message}");
        }
    }

    private static (StatusCode, string) Explain(int? errno) => errno switch
    {
        MountException.NoEntry => (StatusCode.NotFound, "the claim does not exist"),
        MountException.AccessDenied => (StatusCode.Unavailable, "this machine is not admitted yet: see the log of the controller"),
        MountException.NoDevice => (StatusCode.FailedPrecondition, "the kernel of this machine has no NFS client"),
        MountException.Invalid => (StatusCode.InvalidArgument, "check the mount options"),
        MountException.NoLocks => (StatusCode.FailedPrecondition, "see the log of the container statd"),
        _ => (StatusCode.Unavailable, "nasgate status shows whether the volume is served"),
    };
}
