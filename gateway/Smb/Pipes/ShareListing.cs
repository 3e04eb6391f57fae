using System.Buffers;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Srvsvc;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Pipes;

/// <summary>The shares as one caller sees them. Those that it cannot open are not listed.</summary>
internal sealed class ShareListing(SmbServer server, PipeCaller caller)
{
    /// <summary>Allowed in the name of a user, and not in that of a share.</summary>
    private static readonly SearchValues<char> Forbidden = SearchValues.Create("[]+=;,");

    public async ValueTask<IReadOnlyList<ShareEntry>> ListAsync(CancellationToken cancellation) =>
        [.. (await Task.WhenAll(server.Shares.All.Select(share => FindAsync(share, cancellation)))).SelectMany(entries => entries)];

    private static ShareEntry Describe(Share share, string name, bool isListed)
    {
        var kind = share.Type == ShareType.Pipe ? ShareKind.Pipe : ShareKind.Disk;
        return new ShareEntry
        {
            Name = name,
            Kind = name.EndsWith('$') ? kind | ShareKind.Special : kind,
            IsListed = isListed,
            Remark = share.Comment,

            // The real location is not disclosed, but programs expect a path on a drive.
            Path = share.Type == ShareType.Pipe ? "" : "C:\\" + name,
            Options = (share.EncryptData ? ShareOptions.EncryptData : ShareOptions.None)
                | (share.IsAccessBased ? ShareOptions.AccessBasedEnumeration : ShareOptions.None),
        };
    }

    private async Task<ShareEntry[]> FindAsync(Share share, CancellationToken cancellation)
    {
        if (share.Type == ShareType.Pipe) return [Describe(share, share.Name, isListed: true)];

        // That option is for clients that browse before they log on.
        if (caller.IsAnonymous && server.Options.AllowsAnonymousList) return [Describe(share, share.Name, share.IsListed)];
        if (!await share.AdmitsAsync(caller.Token, cancellation)) return caller.IsAnonymous ? [] : [Describe(share, share.Name, false)];

        if (share.IsPerUser && server.Authenticator.Users.Lookup.FolderOf(caller.UserName) is null)
            return [Describe(share, share.Name, isListed: false)];

        var own = AccountLookup.WithoutDomain(caller.UserName);
        return share.IsHomes && !server.Shares.TryFind(own, out _) && !own.AsSpan().ContainsAny(Forbidden)
            ? [Describe(share, own, isListed: true), Describe(share, share.Name, isListed: false)]
            : [Describe(share, share.Name, share.IsListed)];
    }
}
