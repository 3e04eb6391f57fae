using System.Text.Json.Serialization;
using Gateway.FileSystem;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Access;

/// <summary>The caller of the API. A token is a signed identity.</summary>
/// <param name="From">The address of the client.</param>
internal sealed record ApiIdentity(IdentityKind Kind, string Name, Role Role, string From = "")
{
    /// <summary>Distinguishes the tokens of one name, so that each can be revoked.</summary>
    public string Id { get; init; } = "";

    public DateTimeOffset Expires { get; init; }

    /// <summary>Only for people and the CSI driver, whose tokens can be revoked by their age.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset Issued { get; init; }

    /// <summary>Changes with the password and the second factor of a person, which ends the sessions.</summary>
    public string Stamp { get; init; } = "";

    /// <summary>Only for a user of the domain: the <see cref="PackedIds"/> of the ticket.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? Ids { get; init; }

    /// <summary>Null unless the caller is a person. It is not part of a token, because the rule may change at any time.</summary>
    [JsonIgnore]
    public FactorState? Factor { get; init; }

    /// <summary>Another gateway has checked the caller. The request is answered here, and for this gateway alone.</summary>
    public bool IsForwarded { get; init; }

    [JsonIgnore]
    public Origin Origin =>
        new("HTTP", Kind is not (IdentityKind.Nobody or IdentityKind.Person) ? $"{ApiJson.NameOf(Kind)}:{Name}" : Name, From);

    public AuthenticatedUser? FindDomainUser() => Ids is null ? null : PackedIds.Unpack(Name, Ids);
}

internal enum IdentityKind
{
    Nobody,

    /// <summary>A user who has logged in with a password.</summary>
    Person,

    /// <summary>A named token.</summary>
    Script,

    /// <summary>A caller that has the cluster's secret, or a link created with it.</summary>
    Machine,

    /// <summary>The CSI driver. It has no role, and may call only the routes of claims.</summary>
    Driver,
}
