using System.Text;
using Gateway.Hosting;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>What the cluster's records say about a user of the domain.</summary>
internal sealed class DomainUsers(GatewayParts gateway)
{
    /// <summary>
    /// The record has the present groups. The role is the highest of the user and those. The SID takes the place of the secret: it binds
    /// sessions.
    /// </summary>
    public UserRecord RecordOf(AuthenticatedUser ticket)
    {
        var admitted = gateway.Users.Regroup(ticket);
        var user = admitted ?? ticket;
        var (sid, roles) = (gateway.Users.Lookup.SidOf(user.Uid) ?? "", ListRoles(user));
        var cutoffs = gateway.Users.Domain.Newest?.Record.Cutoffs ?? [];
        var given = roles.ConvertAll(role => cutoffs.FirstOrDefault(one => one.IsOfRole && one.Id == role.Id)?.At);
        return new UserRecord
        {
            Name = user.Name,
            Uid = user.Uid,
            Gid = user.Gid,
            Secret = Encoding.ASCII.GetBytes(sid),
            Disabled = admitted is null,
            Role = roles.Count == 0 ? Role.None : roles.Max(one => one.Role),
            Factor = gateway.Administration.Known.DomainFactors?.GetValueOrDefault(sid),
            EnabledAt = cutoffs.Where(one => one.Voids(user)).Max(one => (DateTimeOffset?)one.At),
            RoleGivenAt = given.Contains(null) ? null : given.Min(),
            Domain = (sid, user),
        };
    }

    /// <summary>The ids of a user of the domain that have a role.</summary>
    public List<(uint Id, Role Role)> ListRoles(AuthenticatedUser user) => gateway.Administration.Known.DomainRoles is { } roles
        ? [
            .. from id in user.Groups.Append(user.Gid).Append(user.Uid)
               let given = roles.GetValueOrDefault(gateway.Users.Lookup.SidOf(id) ?? "")
               where given is not null
               select (id, given.Role),
        ]
        : [];
}
