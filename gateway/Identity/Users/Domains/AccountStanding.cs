using Gateway.FileSystem.Security;

namespace Gateway.Identity.Users.Domains;

/// <summary>What a domain controller says about a user or computer.</summary>
/// <param name="IsEnabled">False if the account is disabled or has expired.</param>
/// <param name="Gids">The groups of its next ticket, the primary one first. Null if the cluster may not read them.</param>
internal sealed record AccountStanding(bool IsEnabled, IReadOnlyList<uint>? Gids)
{
    /// <summary>The account was deleted, or is hidden from the cluster.</summary>
    public static AccountStanding Absent { get; } = new(false, []);

    /// <summary>The groups that have no gid.</summary>
    public IReadOnlyList<Sid> OtherSids { get; init; } = [];

    public bool IsSameAs(AccountStanding other) =>
        IsEnabled == other.IsEnabled && (Gids ?? []).SequenceEqual(other.Gids ?? []) && OtherSids.SequenceEqual(other.OtherSids);

    /// <summary>Returns the same object if its ticket agrees.</summary>
    public AuthenticatedUser ApplyTo(AuthenticatedUser user, DomainIds ids)
    {
        if (!IsEnabled) return user with { IsDisabled = true };
        if (Gids is not [var primary, ..]) return user;

        // A controller may not know the groups of other domains, and to omit one would lift the entries that deny access to it.
        var others = user.OtherSids.Where(sid => !sid.IsIn(ids.Domain)).Concat(OtherSids.Where(sid => sid.IsIn(ids.Domain)));
        return user.WithGroups(primary, Gids, [.. others], ids);
    }
}
