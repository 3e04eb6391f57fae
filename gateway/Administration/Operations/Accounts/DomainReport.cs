using Gateway.Cluster.Domain;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Operations.Accounts;

internal enum DomainState
{
    None,
    Joined,
    Left,
}

/// <summary>The domain without its secrets.</summary>
/// <param name="State">Tickets are accepted only while it is joined.</param>
/// <param name="Realm">The Kerberos realm.</param>
/// <param name="ShortName">The NetBIOS name of the domain.</param>
/// <param name="Sid">The SID of the domain. Null for a plain realm.</param>
/// <param name="FirstId">The uid or gid of an account is this plus its RID, if that is below 200,000.</param>
/// <param name="Account">The cluster's account in Active Directory.</param>
/// <param name="Names">The host names for which clients get tickets, the main one first.</param>
/// <param name="Rotates">The cluster changes its keys itself. False for imported keys.</param>
/// <param name="KeysChanged">When the keys were last changed or imported.</param>
/// <param name="Blocked">The users and groups whose tickets are refused.</param>
/// <param name="BlockedNames">Blocked names that no controller has confirmed. They match only users.</param>
/// <param name="Checks">The latest findings of the gateway that answers.</param>
internal sealed record DomainReport(
    DomainState State, string? Realm, string? ShortName, string? Sid, uint? FirstId, string? Account, IReadOnlyList<string> Names,
    bool Rotates, DateTimeOffset? KeysChanged, IReadOnlyList<DomainAccount> Blocked, IReadOnlyList<string> BlockedNames,
    IReadOnlyList<DomainCheck> Checks)
{
    /// <summary>The further slices of 200,000 RIDs that have ids. Null for none.</summary>
    public IReadOnlyList<SliceReport>? Slices { get; init; }

    /// <summary>Accounts of computers get what everyone may. Null without Active Directory.</summary>
    public bool? ComputersAreEveryone { get; init; }

    public static DomainReport Of(DomainRecord? domain, IReadOnlyList<DomainCheck> checks) => domain is null
        ? new(DomainState.None, null, null, null, null, null, [], false, null, [], [], [])
        : new(
            domain.Keytab is null ? DomainState.Left : DomainState.Joined, domain.Realm, domain.ShortName, domain.Sid,
            domain.FindIds()?.First, domain.Account, domain.Names, domain.Keys?.Current.Password is not null, domain.Keys?.Current.Since,
            domain.Blocked, domain.BlockedNames, checks)
        {
            ComputersAreEveryone = domain.Sid is null ? null : domain.ComputersAreEveryone ?? true,
            Slices = domain.Slices?.OrderBy(slice => slice.Key).Select(slice => new SliceReport(slice.Key, slice.Value)).ToList(),
        };
}

/// <param name="FirstRid">Where the slice begins.</param>
/// <param name="FirstId">The uid or gid of the first RID.</param>
internal sealed record SliceReport(uint FirstRid, uint FirstId);
