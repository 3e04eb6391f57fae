using Gateway.FileSystem.Security;
using Gateway.Protocol.Srvsvc;

namespace Gateway.Smb.Pipes;

/// <summary>
/// The server information that the pipes report. It decouples them from the server, so that they can be tested without one.
/// </summary>
internal interface IServerDirectory
{
    /// <summary>NetBIOS style; also the name of the domain its accounts are in.</summary>
    string ServerName { get; }

    string Comment { get; }

    /// <summary>The NetBIOS name of the domain, or else the default workgroup of Windows.</summary>
    string Workgroup => Domain?.Name ?? "WORKGROUP";

    /// <summary>Null unless the server is a member of Active Directory.</summary>
    JoinedDomain? Domain { get; }

    SidMap Sids { get; }

    TimeProvider Time { get; }

    /// <summary>Anonymous callers may list the shares.</summary>
    bool AllowsAnonymousList { get; }

    /// <summary>The shares that a caller may ask about, including those that are not listed to it.</summary>
    ValueTask<IReadOnlyList<ShareEntry>> ListSharesAsync(PipeCaller caller, CancellationToken cancellation);

    IReadOnlyList<SessionEntry> ListSessions();

    /// <summary>The users and groups as they are now.</summary>
    ValueTask<AccountNames> GetAccountsAsync(CancellationToken cancellation);
}

/// <summary>A user of the server.</summary>
internal readonly record struct LocalAccount(string Name, uint Uid, uint Gid, IReadOnlyList<uint> Groups, bool IsDisabled = false);
