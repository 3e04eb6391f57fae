namespace Gateway.FileSystem.Security;

/// <summary>A POSIX ACL as rwx bits by trustee, with its mask applied. For one thread.</summary>
/// <remarks>
/// The entry of the owning group cannot be left out of an ACL, and keeps the entry for others from its members. So it stands for "not
/// listed" while it equals that entry, and follows it.
/// </remarks>
internal sealed class GrantList
{
    private const uint All = 7;

    private readonly Dictionary<Trustee, uint> _named = [];
    private readonly uint _gid;
    private uint _owningGroup;
    private uint _others;

    /// <param name="gid">The owning group.</param>
    public GrantList(PosixAcl list, uint gid)
    {
        (_gid, OwnerBits) = (gid, list.Mode >> 6);
        var mask = (list.Mode >> 3) & All;
        foreach (var entry in list.Entries)
        {
            if (entry.Tag == PosixTag.Others) _others = entry.Permissions;
            else if (entry.Tag == PosixTag.OwningGroup) _owningGroup = entry.Permissions & mask;
            else if (entry.Tag == PosixTag.User) _named[Trustee.User(entry.Id)] = entry.Permissions & mask;
            else if (entry.Tag == PosixTag.Group) _named[Trustee.Group(entry.Id)] = entry.Permissions & mask;
        }
    }

    public uint OwnerBits { get; }

    /// <summary>Users, then groups, then everyone.</summary>
    public IEnumerable<(Trustee Trustee, uint Bits)> Entries =>
        from trustee in _named.Keys.Union([Trustee.Group(_gid), Trustee.Everyone])
        let bits = Find(trustee)
        where bits is not null
        orderby trustee.Kind, trustee.Id
        select (trustee, bits.Value);

    public IEnumerable<Trustee> Trustees => Entries.Select(entry => entry.Trustee);

    private IEnumerable<(Trustee Trustee, uint Bits)> Groups => Entries.Where(entry => entry.Trustee.Kind == TrusteeKind.Group);

    /// <summary>What a user without an entry gets in the best of all groups.</summary>
    private uint MostBits => Groups.Aggregate(_others, (all, one) => all | one.Bits);

    /// <summary>What a user without an entry gets in any group.</summary>
    private uint LeastBits => Groups.Aggregate(_others, (all, one) => all & one.Bits);

    /// <summary>Null if the trustee is not listed.</summary>
    public uint? Find(Trustee trustee)
    {
        if (trustee.Kind == TrusteeKind.Everyone) return _others;

        uint? bits = _named.TryGetValue(trustee, out var named) ? named : null;
        return trustee == Trustee.Group(_gid) && (bits is not null || _owningGroup != _others) ? (bits ?? 0) | _owningGroup : bits;
    }

    /// <summary>True if the trustee may read by its own entry, or has none and everyone may read.</summary>
    public bool Admits(Trustee trustee) => ((Find(trustee) ?? _others) & Permissions.Read) != 0;

    /// <summary>The same for the right to write.</summary>
    public bool Writes(Trustee trustee) => ((Find(trustee) ?? _others) & Permissions.Write) != 0;

    /// <summary>What a caller may do who is not the owner.</summary>
    public AccessLevel LevelOf(Caller caller) => Find(Trustee.User(caller.Uid)) is { } own
        ? Grant.LevelOf(own)
        : Entries.Where(entry => entry.Trustee.Kind == TrusteeKind.Group && caller.IsMember(entry.Trustee.Id))
            .Select(entry => entry.Bits).Concat(caller.IsMember(_gid) ? [_owningGroup] : [])
            .DefaultIfEmpty(caller.MustBeNamed ? 0 : _others).Max(Grant.LevelOf);

    /// <summary>True if nobody gets one of these rights who lacks it in the other list, whatever their groups are.</summary>
    public bool IsWithin(GrantList other, uint rights)
    {
        var (most, least) = (MostBits, other.LeastBits);
        return Entries.Concat(other.Entries).All(one => ((Find(one.Trustee) ?? most) & ~(other.Find(one.Trustee) ?? least) & rights) == 0);
    }

    /// <summary>The changes after which nobody gets more than both this list and the other one give, whatever their groups are.</summary>
    public List<Grant> NarrowTo(GrantList other)
    {
        var (least, otherLeast) = (LeastBits, other.LeastBits);
        var everyone = _others & other._others;
        var (grants, most) = (new List<Grant>(), everyone);

        // Everyone and the groups come first, because a user who loses the entry gets what they have.
        foreach (var trustee in Trustees.Union(other.Trustees).OrderByDescending(trustee => trustee.Kind))
        {
            var (own, others) = (Find(trustee), other.Find(trustee));
            var allowed = (own ?? least) & (others ?? otherLeast);
            var needsEntry = (allowed & ~everyone) != 0 || !MayBeUnlisted(own, others, trustee.Kind == TrusteeKind.User ? most : everyone);
            if (trustee.Kind == TrusteeKind.Group) most |= allowed;
            if (!needsEntry && own is not null) grants.Add(new Grant(trustee, null));
            if (needsEntry && own != allowed) grants.Add(Grant.Within(trustee, allowed));
        }

        return grants;
    }

    /// <summary>Entries for those on the list above, with what they get here as "everyone" whatever their groups are.</summary>
    public IEnumerable<Grant> SpellOutEveryone(GrantList above)
    {
        var groups = Groups.ToList();
        var most = groups.Aggregate(0u, (all, one) => all | one.Bits);

        // Any of them may be in a group that is restricted only here, or by the mode.
        var least = groups
            .Where(one => !_named.ContainsKey(one.Trustee) || Grant.LevelOf(one.Bits) < Grant.LevelOf(above.Find(one.Trustee) ?? All))
            .Aggregate(_others, (all, one) => all & one.Bits);
        foreach (var (trustee, bits) in above.Entries)
        {
            var level = Grant.LevelOf(bits & least);
            var hidesGroup = trustee.Kind == TrusteeKind.User && Grant.LevelOf(bits & most) > level;
            if (Find(trustee) is null && level > Grant.LevelOf(above._others) && !hidesGroup) yield return new Grant(trustee, level);
        }
    }

    /// <param name="bits">Null removes the entry.</param>
    public void Set(Trustee trustee, uint? bits)
    {
        if (trustee.Kind == TrusteeKind.Everyone)
        {
            if (_owningGroup == _others) _owningGroup = bits ?? 0;
            _others = bits ?? 0;
            return;
        }

        if (trustee == Trustee.Group(_gid)) _owningGroup = bits is null ? _others : _owningGroup & bits.Value;
        if (bits is null) _named.Remove(trustee);
        else _named[trustee] = bits.Value;
    }

    /// <summary>Null if there are too many entries.</summary>
    public PosixAcl? ToAcl()
    {
        List<PosixEntry> entries =
        [
            new(PosixTag.Owner, OwnerBits), new(PosixTag.OwningGroup, _owningGroup), new(PosixTag.Others, _others),
            .. _named.Select(one => new PosixEntry(TagOf(one.Key), one.Value, one.Key.Id)),
        ];
        if (_named.Count > 0) entries.Add(new PosixEntry(PosixTag.Mask, _named.Values.Aggregate(_owningGroup, (all, bits) => all | bits)));
        return PosixAcl.TryMake(entries, out var list) ? list : null;
    }

    // True if only one of two lists has an entry, and that entry gives at least what its trustee gets without it.
    private static bool MayBeUnlisted(uint? one, uint? other, uint unlisted) =>
        (one is null || other is null) && (unlisted & ~(one ?? other ?? 0)) == 0;

    private static PosixTag TagOf(Trustee trustee) => trustee.Kind == TrusteeKind.User ? PosixTag.User : PosixTag.Group;
}
