using System.Globalization;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Grants;

/// <summary>The names by which permissions are given: <c>ann</c>, <c>group:sales</c>, <c>user:1005</c>, everyone and guests.</summary>
/// <remarks>For one request. A name of the domain is found only after it was learned.</remarks>
internal sealed class Trustees(UserSnapshot users, IReadOnlyDictionary<string, uint> groups, DomainTrustees domain)
{
    private const string Everyone = "everyone";
    public const string Guests = "guests";
    private const string UserPrefix = "user:";
    private const string GroupPrefix = "group:";

    public DomainTrustees Domain => domain;

    /// <summary>Reads the users and groups, and learns the given names.</summary>
    public static async Task<Trustees> ReadAsync(GatewayParts gateway, IEnumerable<string?> texts, CancellationToken cancellation)
    {
        var users = await gateway.Users.Known.ReadAsync(cancellation);
        var trustees = new Trustees(users, (await gateway.Administration.ReadAsync(cancellation)).Groups, new(gateway.Users));
        await trustees.LearnAsync(texts, cancellation);
        return trustees;
    }

    /// <summary>As last read, which does not need the control plane.</summary>
    public static Trustees Recall(GatewayParts gateway) =>
        new(gateway.Users.Known.Newest, gateway.Administration.Known.Groups, new(gateway.Users));

    /// <param name="texts">The names that will be looked up.</param>
    /// <exception cref="OperationException">One is of the domain, and no domain controller answers.</exception>
    public Task LearnAsync(IEnumerable<string?> texts, CancellationToken cancellation) =>
        domain.LearnAsync(texts.OfType<string>().Where(text => !users.Users.ContainsKey(text) && !Knows(text)), cancellation);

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
        ?? throw OperationException.NotFound("user", UserName.ForLog(text), domain.AdviceFor(text));

    /// <summary>The shortest text that <see cref="Find"/> reads as this trustee.</summary>
    public string NameOf(Trustee trustee)
    {
        if (trustee == Trustee.Everyone) return Meanings(Everyone).Count == 1 ? Everyone : "*";
        if (trustee == Trustee.Guests && Meanings(Guests).Count == 1) return Guests;

        if (domain.NameOf(trustee) is { } qualified) return qualified;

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

    private uint? FindId(string name, bool isGroup) => domain.FindId(name, isGroup) ?? NumberOf(name);

    private Trustee? FindUser(string name) =>
        (users.Users.GetValueOrDefault(name)?.Uid ?? (name == UserSnapshot.RootName ? 0 : FindId(name, isGroup: false))) is { } uid
            ? Trustee.User(uid)
            : null;

    private Trustee? FindGroup(string name) =>
        (GroupName.Find(groups, name) is { } known ? groups[known] : FindId(name, isGroup: true)) is { } gid ? Trustee.Group(gid) : null;

    private string AdviceFor(string text) => NumberOf(text) is not null ? $"write {UserPrefix}{text} or {GroupPrefix}{text}"
        : domain.AdviceFor(text) is { } advice ? advice
        : Misspelling.Nearest(text, [.. users.Users.Keys, .. groups.Keys, Everyone, Guests]) is { } near ? $"did you mean '{near}'?"
        : text is "users" or "all" ? $"all users are {Everyone}, and the default group is {GroupPrefix}{TeamGroup.Gid}"
        : "create it with nasgate user add or nasgate group add";
}
