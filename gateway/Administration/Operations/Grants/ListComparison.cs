using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.Administration.Operations.Grants;

/// <summary>Finds the users and groups who get more or less from one list than from another.</summary>
/// <param name="users">All that have an account here. Their groups count too.</param>
internal sealed class ListComparison(IEnumerable<Caller> users)
{
    private readonly Dictionary<uint, Caller> _known = users.DistinctBy(user => user.Uid).ToDictionary(user => user.Uid);

    public IEnumerable<(Trustee Trustee, AccessLevel From, AccessLevel To)> Compare(GrantList before, GrantList after) =>
        before.Trustees.Union(after.Trustees)
            .Select(one => (Trustee: one, From: LevelOf(one, before), To: LevelOf(one, after))).Where(shift => shift.From != shift.To);

    /// <summary>An owner counts as a writer.</summary>
    public IEnumerable<(Trustee Trustee, AccessLevel From, AccessLevel To)> Compare(
        InodePermissions before, InodePermissions after, SidMap sids)
    {
        return Compare(WithOwner(before), WithOwner(after));

        GrantList WithOwner(InodePermissions permissions)
        {
            var list = permissions.ToList(sids);
            if (permissions.Uid != 0) list.Set(Trustee.User(permissions.Uid), Permissions.Read | Permissions.Write);
            return list;
        }
    }

    private AccessLevel LevelOf(Trustee trustee, GrantList list) =>
        trustee.Kind == TrusteeKind.User && _known.TryGetValue(trustee.Id, out var user)
            ? list.LevelOf(user)
            : Grant.LevelOf(list.Find(trustee) ?? list.Find(Trustee.Everyone) ?? 0);
}
