using System.Text.Json;
using System.Text.Json.Serialization;
using Gateway.FileSystem.Security;

namespace Gateway.Identity.Users.Domains;

/// <summary>The domain of the cluster, in the control plane. After <c>domain leave</c> it stays without keys, for its ids.</summary>
internal sealed record DomainRecord
{
    public const string Key = "domain";

    /// <summary>The <see cref="Sid"/> of an Active Directory that is about to be joined. Such a record cannot be stored.</summary>
    public const string UnknownSid = "";

    public static readonly FormatNeed Need = new("a domain", 6);

    public static readonly FormatNeed SlicesNeed = new("an account with a high RID", 7);

    public static readonly FormatNeed ComputersNeed = new("a domain whose computers do not count as everyone", 7);

    /// <summary>Such as <c>CORP.TEST</c>.</summary>
    public required string Realm { get; init; }

    /// <summary>The host names that clients use, the main one first.</summary>
    public required IReadOnlyList<string> Names { get; init; }

    /// <summary>Null for a plain Kerberos realm, whose principals are the cluster's own users.</summary>
    public string? Sid { get; init; }

    /// <summary>The NetBIOS name, such as <c>CORP</c>. Only with <see cref="Sid"/>.</summary>
    public string? ShortName { get; init; }

    /// <summary>The id of RID 0. Only with <see cref="Sid"/>.</summary>
    public uint FirstId { get; init; }

    /// <summary>The first id of each further slice, by its first RID. Null for none. Entries are only ever added.</summary>
    public IReadOnlyDictionary<uint, uint>? Slices { get; init; }

    /// <summary>Null for a plain realm, and for a domain that was joined before format 7, where they are.</summary>
    public bool? ComputersAreEveryone { get; init; }

    /// <summary>All keys that open tickets, sealed by <see cref="UserSecrets.SealForDomain"/>.</summary>
    public byte[]? Keytab { get; init; }

    /// <summary>The users and groups whose tickets are refused.</summary>
    public IReadOnlyList<DomainAccount> Blocked { get => field ?? []; init; }

    /// <summary>Blocked while no controller answered, so their ids are unknown. Such as <c>CORP\ann</c>.</summary>
    public IReadOnlyList<string> BlockedNames { get => field ?? []; init; }

    /// <summary>Null for none.</summary>
    public IReadOnlyList<Cutoff>? Cutoffs { get; init; }

    /// <summary>The principal with which the cluster logs on to Active Directory, such as <c>FILES$</c>.</summary>
    public string? Account { get; init; }

    /// <summary>What <see cref="Keytab"/> is made of.</summary>
    public DomainKeys? Keys { get; init; }

    /// <summary>The controllers to use; empty for those in DNS.</summary>
    public IReadOnlyList<string> Servers { get => field ?? []; init; }

    /// <summary>Earlier domains. Files may still have their ids.</summary>
    public IReadOnlyList<DomainRange> Former { get => field ?? []; init; }

    /// <exception cref="JsonException">The text is no such record.</exception>
    public static DomainRecord Parse(string json)
    {
        var record = JsonSerializer.Deserialize(json, DomainJson.Default.DomainRecord);
        if (record is not { Realm.Length: > 0, Names: [not null, ..] } || record.HasGaps())
            throw new JsonException("the realm, a name, a key or an entry of a list is missing");
        if (!DomainRange.AreValid(record.ListRanges())) throw new JsonException("a slice is invalid, or has the ids of another");

        // Without this, a missing first id would give the accounts of the domain the ids of the cluster's own users.
        var hasIds = record is { ShortName.Length: > 0, FirstId: >= DomainIds.Count and <= UserDirectory.IdsEnd - DomainIds.Count };
        return record.Sid is null || (hasIds && record.FindIds() is not null)
            ? record
            : throw new JsonException("the SID, the short name or the first id is invalid");
    }

    public DomainIds? FindIds() => FileSystem.Security.Sid.TryParse(Sid ?? "", out var sid) ? new DomainIds(sid, FirstId, Slices) : null;

    /// <summary>What a gateway must know to read and write this record without loss.</summary>
    public FormatNeed FindNeed() =>
        ComputersAreEveryone is not null ? ComputersNeed : ListRanges().Any(range => range.Slices is not null) ? SlicesNeed : Need;

    public IReadOnlyList<DomainRange> ListRanges() => Sid is null ? Former : [.. Former, new(Sid, FirstId, Slices)];

    /// <summary>Whether an id belongs to this domain or to an earlier one.</summary>
    public bool Reserves(uint id) => ListRanges().Any(range => range.Contains(id));

    public DomainRecord WithoutKeys() => this with { Keytab = null, Keys = null };

    public DomainRecord WithCutoffs(IEnumerable<Cutoff> added, DateTimeOffset now) =>
        this with { Cutoffs = Cutoff.Merge(Cutoffs, added, now) };

    public string ToJson() => JsonSerializer.Serialize(this, DomainJson.Default.DomainRecord);

    private bool HasGaps() =>
        Names.Concat(Servers).Concat(BlockedNames).Concat(Blocked.Select(one => one?.Name)).Concat(Former.Select(one => one?.Sid))
            .Any(string.IsNullOrEmpty)
        || Cutoffs?.Any(one => one is null) == true
        || Keys?.ListSets().Any(set => set?.Keytab is null) == true;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(DomainRecord))]
internal sealed partial class DomainJson : JsonSerializerContext;
