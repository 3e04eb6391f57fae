using System.Collections.Frozen;

namespace Gateway.FileSystem.Security;

/// <summary>The ids of an Active Directory domain. As with SSSD, each slice of its RIDs has a range of ids. Immutable.</summary>
public sealed class DomainIds
{
    /// <summary>The RIDs of one slice.</summary>
    public const uint Count = 200_000;

    private readonly FrozenDictionary<uint, uint> _firstIds;
    private readonly FrozenDictionary<uint, uint> _firstRids;

    /// <param name="further">The first id of each further slice, by its first RID. All are multiples of <see cref="Count"/>.</param>
    public DomainIds(Sid domain, uint first, IReadOnlyDictionary<uint, uint>? further = null)
    {
        (Domain, First) = (domain, first);
        _firstIds = further?.ToFrozenDictionary() ?? FrozenDictionary<uint, uint>.Empty;
        _firstRids = _firstIds.ToFrozenDictionary(slice => slice.Value, slice => slice.Key);
    }

    public Sid Domain { get; }

    /// <summary>The id of RID 0.</summary>
    public uint First { get; }

    /// <summary>Rounds a RID or an id down to the start of its slice.</summary>
    public static uint StartOf(uint number) => number - (number % Count);

    public bool Contains(uint id) => RidOf(id) is not null;

    public bool ContainsAny(ReadOnlySpan<uint> ids)
    {
        foreach (var id in ids)
        {
            if (Contains(id)) return true;
        }

        return false;
    }

    /// <summary>Null for a SID of another domain, or in a slice that has no ids.</summary>
    public uint? IdOf(Sid sid) => !sid.IsIn(Domain) ? null
        : sid.RelativeId < Count ? First + sid.RelativeId
        : _firstIds.TryGetValue(StartOf(sid.RelativeId), out var first) ? first + (sid.RelativeId % Count)
        : null;

    public Sid? SidOf(uint id) => RidOf(id) is { } rid ? Domain.With(rid) : null;

    private uint? RidOf(uint id) => id >= First && id - First < Count ? id - First
        : id >= Count && _firstRids.TryGetValue(StartOf(id), out var first) ? first + (id % Count)
        : null;
}
