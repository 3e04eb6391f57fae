using Gateway.Cluster.Domain;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Operations.Accounts;

internal enum DomainState
{
    None,
    Joined,
    Left,
}

/// <summary>The domain without its secrets. OpenApiFields.tsv describes the fields.</summary>
internal sealed record DomainReport(
    DomainState State, string? Realm, string? ShortName, string? Sid, uint? FirstId, string? Account, IReadOnlyList<string> Names,
    bool Rotates, DateTimeOffset? KeysChanged, IReadOnlyList<DomainAccount> Blocked, IReadOnlyList<string> BlockedNames,
    IReadOnlyList<DomainCheck> Checks)
{
    public IReadOnlyList<SliceReport>? Slices { get; init; }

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

internal sealed record SliceReport(uint FirstRid, uint FirstId);
