using Gateway.FileSystem.Security;
using Gateway.Protocol.Samr;

namespace Gateway.Smb.Pipes;

/// <summary>The accounts that samr lists in one domain: that of the server, or Builtin. Immutable.</summary>
/// <param name="Aliases">The groups.</param>
/// <param name="Names">Also knows the accounts that are not listed, such as <c>group-200</c>.</param>
internal sealed record SamrDomain(
    string Name, Sid Sid, IReadOnlyDictionary<uint, UserInformation> Users, IReadOnlyDictionary<uint, SamrGroup> Aliases,
    AccountNames Names)
{
    /// <summary>
    /// On a server outside a domain, Windows offers only aliases ("local groups"). Other tools ask only for groups. So each of the
    /// server's groups is both.
    /// </summary>
    public IEnumerable<SamrGroup> Groups => HasGroups ? Aliases.Values : [];

    public bool HasGroups => !Sid.Equals(WellKnownSids.Builtin);

    /// <summary>Null unless the name is that of an account of this domain.</summary>
    public NamedSid? Find(string name) =>
        Names.Find($"{Name}\\{name}") is { } found && found.Sid.IsIn(Sid) ? found : null;
}

internal sealed record SamrGroup(uint RelativeId, string Name, IReadOnlyList<Sid> Members);
