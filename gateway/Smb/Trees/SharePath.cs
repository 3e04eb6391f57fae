using System.Text;
using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Trees;

/// <summary>Resolves the path in a TREE_CONNECT request to a share.</summary>
internal static class SharePath
{
    /// <summary>Well below the minute after which clients give a request up.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// Waits for a share whose volume is on its way here, because a client that is told that its share does not exist gives up its open
    /// files (ADR 38).
    /// </summary>
    /// <param name="name">From <see cref="ShareNameOf"/>.</param>
    /// <returns>The share, or the status for the client.</returns>
    public static async ValueTask<(Share? Share, NtStatus Refusal)> FindAsync(SmbRequest request, string? name)
    {
        if (name is null) return (null, NtStatus.BadNetworkName);

        var (server, began) = (request.Server, request.Server.Time.GetTimestamp());
        var (user, mayWait) = (request.Session.User, !request.Session.IsAnonymous || server.Authenticator.AdmitsGuests);
        var isOwn = !user.IsAnonymous && UserName.Comparer.Equals(name, user.AccountName);
        while (true)
        {
            // In this order, a share that arrives between the two is found.
            var isExpected = mayWait && (server.IsShareExpected(name) || (isOwn && server.IsShareExpected(Share.HomesName)));
            if (server.Shares.TryFind(name, out var share)) return (share, NtStatus.Success);
            if (isOwn && server.Shares.TryFind(Share.HomesName, out share) && share.IsHomes) return (share, NtStatus.Success);
            if (!isExpected) break;
            if (server.Time.GetElapsedTime(began) >= WaitMax) return (null, NtStatus.ShareUnavailable);
            await Task.Delay(LookAgain, server.Time, request.Aborted);
        }

        server.ShareMissed?.Invoke(name, request.Session.ClientAddress);
        return (null, NtStatus.BadNetworkName);
    }

    /// <summary>Reads \\server\share, in UTF-16. Null for another form.</summary>
    public static string? ShareNameOf(ReadOnlySpan<byte> path)
    {
        var text = Encoding.Unicode.GetString(path);
        var last = text.LastIndexOf('\\');
        var name = text[(last + 1)..];
        return name.Length == 0 || name.Contains('\0', StringComparison.Ordinal) ? null : name;
    }
}
