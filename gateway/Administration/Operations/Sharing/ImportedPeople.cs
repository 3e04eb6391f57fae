using Gateway.Administration.Importing;
using Gateway.Administration.Operations.Grants;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Turns the users of a Samba share into a list that gives nobody more. For one request.</summary>
/// <remarks>There, the lists of writers and readers count before the groups that admit a user. Here, the widest group does.</remarks>
internal sealed class ImportedPeople(GatewayParts gateway, Trustees trustees, CancellationToken cancellation)
{
    private const string DefaultGroup = SambaPeople.GroupPrefix + "users";

    private IEnumerable<Caller> Users => gateway.Users.Known.Newest.Users.Values.Select(user => user.ToCaller());

    /// <summary>Fills in who may write and read, and who is denied. Adds notes and losses to the item.</summary>
    /// <exception cref="OperationException">A name that is admitted does not exist here.</exception>
    public async Task ListAsync(ImportedItem item)
    {
        if (item.People is not { } written || !written.Names.Any()) return;

        await trustees.LearnAsync(written.Names, cancellation);
        var people = new SambaPeople(
            [.. written.Valid.Select(Respell)], [.. written.Writers.Select(Respell)], [.. written.Readers.Select(Respell)],
            ListDenied(item, written.Denied), written.IsReadOnly);
        if (people.Valid.Count == 0) Add(item, ImportedItem.Everyone, people.LevelOf(_ => false));
        foreach (var name in people.Names.Except(people.Denied)) await AddAsync(item, people, name);

        item.Deny.AddRange(people.Denied);
        if (item.Write.Count + item.Read.Count == 0) throw OperationException.Conflict("nobody is left who may use it");
        if (!item.Share.ReadOnly) CheckReaders(item, people);
    }

    /// <summary>Those whom a name of the list stands for. Where none is known, somebody who has only that name.</summary>
    public async Task<List<Caller>> ListMeantAsync(string name)
    {
        var (kind, id) = trustees.Find(name);
        var account = kind == TrusteeKind.User ? await trustees.Domain.Lookup.FindUserAsync(id, cancellation) : null;
        var other = account?.ToCaller() ?? new Caller(uint.MaxValue, kind == TrusteeKind.Group ? id : uint.MaxValue);
        return [.. kind == TrusteeKind.Everyone ? Users.Append(other) : Users.Where(user => IsIn(user, name)).DefaultIfEmpty(other)];
    }

    /// <summary>Null if there is no such user here.</summary>
    public async Task<Caller?> FindUserAsync(string name)
    {
        await trustees.LearnAsync([name], cancellation);
        return trustees.Knows(name) ? (await ListMeantAsync(name))[0]
            : name == SambaPeople.UserPrefix + "nobody" ? new Caller(Caller.Nobody, Caller.Nobody)
            : null;
    }

    private static void Add(ImportedItem item, string name, AccessLevel level) =>
        (level == AccessLevel.Write ? item.Write : item.Read).Add(name);

    private string Respell(string name) => name == DefaultGroup && !trustees.Knows(name) ? SambaPeople.GroupPrefix + TeamGroup.Gid : name;

    private List<string> ListDenied(ImportedItem item, IEnumerable<string> names)
    {
        var denied = new List<string>();
        foreach (var name in names.Distinct())
        {
            if (SambaPeople.IsGroup(name)) item.Losses.Add($"invalid users: {name} cannot be denied, only users can");
            else if (trustees.Knows(name)) denied.Add(name);
            else if (name.Contains('\\', StringComparison.Ordinal) || name.Contains("S-1-", StringComparison.Ordinal))
                item.Losses.Add($"invalid users: {name} is not known here, and may be a user under another name");
            else item.Notes.Add($"{name} does not exist here, and is not denied");
        }

        return denied;
    }

    private async Task AddAsync(ImportedItem item, SambaPeople people, string name)
    {
        var user = SambaPeople.IsGroup(name) ? (Caller?)null : (await ListMeantAsync(name))[0];
        var trustee = trustees.Find(name);
        var level = people.LevelOf(one => trustees.Find(one) == trustee || (user is { } known && IsIn(known, one)));
        if (level == AccessLevel.None) item.Notes.Add($"{name} is not among the valid users, so it gets no entry");
        else if (!item.Write.Concat(item.Read).Any(one => trustees.Find(one) == trustee)) Add(item, name, level);
    }

    private bool IsIn(Caller user, string name) => trustees.Find(name) is var (kind, id)
        && (kind == TrusteeKind.User ? user.Uid == id : kind == TrusteeKind.Everyone || user.IsMember(id));

    // A member of a group of readers would write by another group.
    private void CheckReaders(ImportedItem item, SambaPeople people)
    {
        var wide = item.Write.Where(name => name == ImportedItem.Everyone || SambaPeople.IsGroup(name)).Except(people.Writers).ToList();
        var listed = item.Write.Concat(item.Read).Concat(item.Deny).Select(trustees.Find).ToHashSet();
        foreach (var group in wide.Count == 0 ? [] : people.Readers.Where(SambaPeople.IsGroup).Except(people.Writers))
        {
            var isCertain = wide.Contains(ImportedItem.Everyone) || trustees.Domain.NameOf(trustees.Find(group)) is not null
                || Users.Any(user => IsIn(user, group) && wide.Exists(one => IsIn(user, one)) && !listed.Contains(Trustee.User(user.Uid))
                    && people.LevelOf(one => IsIn(user, one)) == AccessLevel.Read);
            if (isCertain) item.Losses.Add($"read list: members of {group} would write as {string.Join(" or ", wide.Select(Describe))}");
            else item.Notes.Add($"a user who is added to both {group} and {string.Join(" or ", wide)} will be able to write");
        }

        static string Describe(string name) => name == ImportedItem.Everyone ? "everyone does" : $"members of {name}";
    }
}
