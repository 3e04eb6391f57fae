using System.Text.Json.Serialization;
using Gateway.FileSystem.Security;

namespace Gateway.Administration.Operations.Grants;

/// <summary>Changes the entries that it names, by the names of <see cref="Trustees"/>.</summary>
internal sealed record PermissionChange
{
    /// <summary>Well below what an ACL holds, because each file of a tree gets them all.</summary>
    private const int NamesMax = 256;

    /// <summary>Those who may read and write: names of users or groups, user:ID, group:ID, everyone or guests.</summary>
    public IReadOnlyList<string> Write { get; init; } = [];

    /// <summary>Those who may only read.</summary>
    public IReadOnlyList<string> Read { get; init; } = [];

    /// <summary>Users who get no access, whatever their groups may do.</summary>
    public IReadOnlyList<string> Deny { get; init; } = [];

    /// <summary>Those who are taken off the list.</summary>
    public IReadOnlyList<string> Remove { get; init; } = [];

    /// <summary>The new owner. Null keeps the owner.</summary>
    public string? Owner { get; init; }

    /// <summary>
    /// Removes all who are not named, and with recursive the own ACLs below. Root gets a directory unless an owner is named.
    /// </summary>
    public bool Replace { get; init; }

    /// <summary>It drops its own ACL and follows its parent again, with all that follows it. Not with names or an owner.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Inherit { get; init; }

    /// <summary>Also everything below, except other shares. Nobody is added to what has its own ACL.</summary>
    public bool Recursive { get; init; }

    /// <summary>Confirms a recursive change in a volume without history.</summary>
    public bool WithoutUndo { get; init; }

    public IEnumerable<string?> ListNames() => [.. Write.Concat(Read).Concat(Deny).Concat(Remove).Take(NamesMax), Owner];

    /// <summary>For the audit trail.</summary>
    public string Describe()
    {
        (string Name, IReadOnlyList<string> Names)[] parts =
            [("write", Write), ("read", Read), ("deny", Deny), ("remove", Remove), ("owner", Owner is null ? [] : [Owner])];
        var named = parts.Where(part => part.Names.Count > 0).Select(part => $"{part.Name} {string.Join(',', part.Names.Take(NamesMax))}");
        (string Name, bool IsSet)[] switches = [("inherit", Inherit), ("replace", Replace), ("recursive", Recursive)];
        return string.Join("; ", named.Concat(switches.Where(one => one.IsSet).Select(one => one.Name)));
    }

    /// <exception cref="OperationException">A name is unknown, or has two different rights.</exception>
    public List<Grant> ToGrants(Trustees trustees)
    {
        if (Write.Count + Read.Count + Deny.Count + Remove.Count > NamesMax) throw OperationException.LimitExceeded(NamesMax, "names");

        List<Grant> grants = [.. Of(Write, AccessLevel.Write).Union(Of(Read, AccessLevel.Read)).Union(Of(Deny, AccessLevel.None))];
        grants.AddRange(Of(Remove, null).Distinct());
        if (grants.GroupBy(grant => grant.Trustee).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw OperationException.Invalid($"{trustees.NameOf(twice.Key)} is named twice, with different rights");
        if (grants.Exists(grant => grant is { Level: AccessLevel.None, Trustee.Kind: not TrusteeKind.User }))
            throw new OperationException(ErrorCode.Invalid, "only users can be denied", "remove the entry of a group, or of everyone");

        // The owning group follows the entry for everyone, so its own entry must come after that.
        return [.. grants.OrderByDescending(grant => grant.Trustee.Kind)];

        IEnumerable<Grant> Of(IReadOnlyList<string> names, AccessLevel? level) => names.Select(name => new Grant(
            string.IsNullOrEmpty(name) ? throw OperationException.Invalid("a name is empty") : trustees.Find(name), level));
    }
}

/// <param name="At">A time, or the name of a snapshot.</param>
/// <param name="Recursive">Also everything below, except other shares.</param>
/// <param name="Only">Restores just the entries of these users and groups. Null for everything, also owners.</param>
internal sealed record PermissionRestore(string At, bool Recursive = false, IReadOnlyList<string>? Only = null);
