using System.Globalization;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Hosting;
using Gateway.Settings;
using Gateway.Users;

namespace Gateway.Operations;

/// <summary>The names by which permissions are given: <c>ann</c>, <c>group:sales</c>, <c>user:1005</c>, everyone and guests.</summary>
internal sealed class Trustees(UserSnapshot users, IReadOnlyDictionary<string, uint> groups)
{
    private const string Everyone = "everyone";
    private const string Guests = "guests";
    private const string UserPrefix = "user:";
    private const string GroupPrefix = "group:";

    public static async Task<Trustees> ReadAsync(GatewayParts gateway, CancellationToken cancellation) =>
        new(await gateway.Users.Known.ReadAsync(cancellation), (await gateway.Administration.ReadAsync(cancellation)).Groups);

    /// <summary>As last read, which does not need the control plane.</summary>
    public static Trustees Recall(GatewayParts gateway) => new(gateway.Users.Known.Newest, gateway.Administration.Known.Groups);

    /// <exception cref="OperationException">The name is unknown, or has several meanings.</exception>
    public Trustee Find(string text) => Meanings(text) switch
    {
        [var only] => only,
        [] => throw new OperationException(ErrorCode.NotFound, $"there is no user or group '{UserName.ForLog(text)}'", AdviceFor(text)),
        var several =>
            throw OperationException.Invalid($"'{text}' has several meanings: write {string.Join(" or ", several.Select(NameOf))}"),
    };

    public bool Knows(string text) => Meanings(text).Count > 0;

    /// <exception cref="OperationException">No user has the name.</exception>
    public uint FindUid(string text) =>
        FindUser(text.StartsWith(UserPrefix, StringComparison.Ordinal) ? text[UserPrefix.Length..] : text)?.Id
        ?? throw OperationException.NotFound("user", UserName.ForLog(text));

    /// <summary>The shortest text that <see cref="Find"/> reads as this trustee.</summary>
    public string NameOf(Trustee trustee)
    {
        if (trustee == Trustee.Everyone) return Meanings(Everyone).Count == 1 ? Everyone : "*";
        if (trustee == Trustee.Guests && Meanings(Guests).Count == 1) return Guests;

        var isUser = trustee.Kind == TrusteeKind.User;
        var name = isUser ? users.NameOf(trustee.Id) : groups.FirstOrDefault(group => group.Value == trustee.Id).Key ?? $"{trustee.Id}";
        return Meanings(name) is [var only] && only == trustee ? name : (isUser ? UserPrefix : GroupPrefix) + name;
    }

    private static uint? NumberOf(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id != uint.MaxValue ? id : null;

    // A number alone would not say whether it is a uid or a gid. A user or group called everyone must not open a folder to all by mistake.
    private List<Trustee> Meanings(string text)
    {
        Trustee?[] found = text.StartsWith(UserPrefix, StringComparison.Ordinal) ? [FindUser(text[UserPrefix.Length..])]
            : text.StartsWith(GroupPrefix, StringComparison.Ordinal) ? [FindGroup(text[GroupPrefix.Length..])]
            : NumberOf(text) is not null ? [users.Users.ContainsKey(text) ? FindUser(text) : null]
            :
            [
                FindUser(text), FindGroup(text), text == "*" || UserName.Comparer.Equals(text, Everyone) ? Trustee.Everyone : null,
                UserName.Comparer.Equals(text, Guests) ? Trustee.Guests : null,
            ];
        return [.. found.OfType<Trustee>().Distinct()];
    }

    private Trustee? FindUser(string name) =>
        (users.Users.GetValueOrDefault(name)?.Uid ?? (name == UserSnapshot.RootName ? 0 : NumberOf(name))) is { } uid
            ? Trustee.User(uid)
            : null;

    private Trustee? FindGroup(string name) =>
        (GroupName.Find(groups, name) is { } known ? groups[known] : NumberOf(name)) is { } gid ? Trustee.Group(gid) : null;

    private string AdviceFor(string text) => NumberOf(text) is not null ? $"write {UserPrefix}{text} or {GroupPrefix}{text}"
        : Misspelling.Nearest(text, [.. users.Users.Keys, .. groups.Keys, Everyone, Guests]) is { } near ? $"did you mean '{near}'?"
        : text is "users" or "all" ? $"all users are {Everyone}, and the default group is {GroupPrefix}{TeamGroup.Gid}"
        : "create it with nasgate user add or nasgate group add";
}
