using Gateway.FileSystem.Security;

namespace Gateway.Identity.Users.Domains;

/// <summary>The ids that a domain has or has had.</summary>
/// <param name="Slices">The first id of each further slice, by its first RID. Null for none.</param>
internal sealed record DomainRange(string Sid, uint FirstId, IReadOnlyDictionary<uint, uint>? Slices = null)
{
    /// <summary>Besides the first. With all earlier domains, a third of SSSD's 10,000 ranges stays free.</summary>
    public const int SlicesMax = 64;

    /// <summary>Active Directory gives out 31 bits at most.</summary>
    public const uint RidMax = int.MaxValue;

    /// <summary>Whether all further slices are well-formed, and share no id with another slice.</summary>
    public static bool AreValid(IReadOnlyList<DomainRange> ranges)
    {
        var taken = ranges.SelectMany(range => range.ListTakenByFirst()).ToHashSet();
        return !ranges.Any(range => range.Slices?.Count > SlicesMax)
            && ranges.SelectMany(range => range.ListSlices()).All(slice =>
                IsStart(slice.Key, RidMax) && IsStart(slice.Value, UserDirectory.IdsEnd - DomainIds.Count) && taken.Add(slice.Value));

        static bool IsStart(uint number, uint max) => number > 0 && number <= max && number % DomainIds.Count == 0;
    }

    public IEnumerable<KeyValuePair<uint, uint>> ListSlices() => Slices?.AsEnumerable() ?? [];

    /// <summary>The first ids that no other slice can get.</summary>
    public IEnumerable<uint> ListTaken() => ListTakenByFirst().Concat(Slices?.Values ?? []);

    public bool Contains(uint id) => (Slices?.Values ?? []).Append(FirstId).Any(first => id >= first && id - first < DomainIds.Count);

    // An imported first id need not be the start of one of SSSD's ranges.
    private uint[] ListTakenByFirst() => [DomainIds.StartOf(FirstId), DomainIds.StartOf(unchecked(FirstId + DomainIds.Count - 1))];
}
