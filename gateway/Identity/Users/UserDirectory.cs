using System.Text.Json;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;

namespace Gateway.Identity.Users;

/// <summary>The users of the cluster, in the control plane.</summary>
/// <remarks>
/// Any thread. Concurrent changes of several gateways are ordered by compare-and-set. This gateway learns of changes elsewhere by
/// its watch, or when it next reads the users. If the control plane does not answer, logons use the last known list for up to a
/// day. A longer time would still admit users who were removed elsewhere.
/// </remarks>
internal sealed class UserDirectory
{
    public const uint FirstUid = 1000;

    /// <summary>Higher ids mean nobody, or an error, to some clients.</summary>
    public const uint IdsEnd = 0x7FFF_FFFF;

    /// <summary>The key in the control plane.</summary>
    public const string Key = "users";

    /// <summary>Also the least for a password that users choose themselves.</summary>
    public const int AdministratorPasswordLettersMin = 8;

    private const int GroupsMax = 64;
    private const int PasswordLettersMax = 256;

    private readonly IControlPlane _control;
    private readonly UserSecrets _secrets;
    private readonly KnownUsers _known;
    private readonly TimeProvider _time;

    public UserDirectory(IControlPlane control, UserSecrets secrets, TimeProvider time)
    {
        (_control, _secrets, _time) = (control, secrets, time);
        _known = new KnownUsers(control, time) { Replaced = NoteList };
        Domain = new KnownDomain(control, secrets);
        Standings = new AccountStandings(Domain, time);
        Tickets = new TicketAcceptor(Domain, _known, Standings, time);
        Lookup = new AccountLookup(Domain, _known);
        Domain.Changed += NoteRights;
        Standings.Changed += NoteRights;
    }

    /// <summary>
    /// Raised when <see cref="Renew"/> may have other results. A change at this gateway raises it before it is reported as complete.
    /// Handlers must not block or throw.
    /// </summary>
    public event Action? RightsChanged;

    /// <summary>Raised when a newer list is known. Handlers must not block or throw.</summary>
    public event Action? Changed;

    /// <summary>The known users, without a new read.</summary>
    public KnownUsers Known => _known;

    public KnownDomain Domain { get; }

    public AccountStandings Standings { get; }

    /// <summary>Decides <see cref="AuthenticatedUser.ManagesPermissions"/>. Set at the start of a gateway. Must not block.</summary>
    public Func<AuthenticatedUser, bool> ManagesPermissions { private get; set; } = _ => false;

    public TicketAcceptor Tickets { get; }

    public AccountLookup Lookup { get; }

    /// <summary>The SIDs of all users and groups. They follow a join at once.</summary>
    public SidMap SidsOf(Guid cluster) => new(cluster) { FindJoined = () => Domain.Newest?.Ids };

    /// <summary>Takes the present list from a watch of the control plane.</summary>
    /// <exception cref="ControlPlaneException">The value is not a list of users. The last known list stays.</exception>
    public UserSnapshot Learn(ControlValue? value) => _known.Take(value);

    /// <summary>
    /// Whether there has ever been a user. If so, this is not the first start. A list that cannot be read counts too.
    /// </summary>
    public async ValueTask<bool> IsFoundedAsync(CancellationToken cancellation) =>
        await _control.ReadAsync(Key, cancellation) is not null;

    /// <summary>Brings the known users and the known domain up to date.</summary>
    public async Task ReadAsync(CancellationToken cancellation)
    {
        await _known.ReadAsync(cancellation);
        await Domain.ReadAsync(cancellation);
    }

    public async ValueTask<IReadOnlyList<UserRecord>> ListAsync(CancellationToken cancellation) =>
        [.. (await _known.ReadAsync(cancellation)).Users.Values.OrderBy(user => user.Name, UserName.Comparer)];

    /// <exception cref="ControlPlaneException">The control plane does not answer, and the last known list is too old.</exception>
    public ValueTask<UserRecord?> FindAsync(string name, CancellationToken cancellation) => FindAsync([name], cancellation);

    /// <summary>Returns the user with the first of the names that exists.</summary>
    /// <exception cref="ControlPlaneException">The control plane does not answer, and the last known list is too old.</exception>
    public async ValueTask<UserRecord?> FindAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        var users = (await _known.ReadOrRecallAsync(cancellation)).Users;
        return names.Select(users.GetValueOrDefault).FirstOrDefault(user => user is not null);
    }

    /// <summary>Whether an earlier logon would still succeed, according to what is known.</summary>
    public bool IsCurrent(AuthenticatedUser user) => Regroup(user) is not null;

    /// <summary>The user of an earlier logon with the present groups: the same object if they are unchanged, null if it is void.</summary>
    public AuthenticatedUser? Regroup(AuthenticatedUser user)
    {
        if (user.IsOfDomain) return Standings.Apply(user) is { IsDisabled: false } now && Domain.Admits(now) ? now : null;
        if (user.HasTicket && !Domain.Admits(user)) return null;
        if (user.IsAnonymous) return user;

        return _known.Newest.Users.GetValueOrDefault(user.Name) is { Disabled: false } own
            && own.Uid == user.Uid && own.Secret.AsSpan().SequenceEqual(user.Secret.Span)
                ? user.WithGroups(own.Gid, own.Groups, [])
                : null;
    }

    /// <summary>The same for SMB, where the role counts too.</summary>
    public AuthenticatedUser? Renew(AuthenticatedUser user)
    {
        if (Regroup(user) is not { } now) return null;

        var manages = !now.IsAnonymous && ManagesPermissions(now);
        return manages == now.ManagesPermissions ? now : now with { ManagesPermissions = manages };
    }

    /// <summary>Raises <see cref="RightsChanged"/>.</summary>
    public void NoteRights() => RightsChanged?.Invoke();

    /// <summary>Opens a user's secret. Returns false if it was sealed with another cluster's secret.</summary>
    public bool TryOpenSecret(UserRecord user, Span<byte> ntHash) => _secrets.TryOpen(user.Name, user.Secret, ntHash);

    /// <summary>False for a null user, after the same amount of work.</summary>
    public bool HasPassword(UserRecord? user, string password)
    {
        var decoy = MakeDecoy();
        return _secrets.IsPassword((user ?? decoy).Name, (user ?? decoy).Secret, password);
    }

    /// <summary>Creates a decoy user with an unknown password. Checking it takes as long as for a real user.</summary>
    public UserRecord MakeDecoy() =>
        new() { Name = "-", Uid = 0, Gid = 0, Disabled = true, Secret = _secrets.SealRandom("-") };

    /// <exception cref="UserException">The name is invalid or in use, or an id or the password is invalid.</exception>
    public async ValueTask<UserRecord> AddAsync(NewUser added, CancellationToken cancellation)
    {
        if (Lookup.Member is not null && Lookup.Qualify(added.Name) is not null)
            throw Invalid($"'{UserName.ForLog(added.Name)}' is a name of the domain, whose users need not be added");

        RequireName(added.Name);
        added = added with { Name = UserName.ToStored(added.Name) };
        var gid = added.Gid ?? TeamGroup.Gid;
        RequireId(gid, "gid");
        RequireGroups(added.Groups);
        var secret = SealPassword(added.Name, added.Password);
        UserRecord? made = null;
        await ChangeAsync(
            (users, retired) =>
            {
                if (users.ContainsKey(added.Name))
                    throw new UserException(ErrorCode.AlreadyExists, $"user '{added.Name}' already exists");
                if (users.Count >= UserList.UsersMax)
                    throw new UserException(ErrorCode.LimitExceeded, $"the limit of {UserList.UsersMax} users is reached");

                var uid = added.Uid ?? retired.Uids.FirstFree(users.Values.Select(user => user.Uid));
                RequireId(uid, "uid");
                var holder = users.Values.FirstOrDefault(user => user.Uid == uid);
                if (holder is not null) throw new UserException(ErrorCode.Conflict, $"uid {uid} is already used by user '{holder.Name}'");

                made = new UserRecord
                {
                    Name = added.Name,
                    Uid = uid,
                    Gid = gid,
                    Groups = added.Groups,
                    Role = added.Role,
                    RoleGivenAt = added.Role == Role.None ? null : _time.GetUtcNow(),
                    Secret = secret,
                    ShortPassword = IsShort(added.Password),
                };
                RequireFitPassword(made);
                users[made.Name] = made;
            },
            cancellation);
        return made!;
    }

    /// <exception cref="UserException">There is no such user, a value is invalid, or no administrator would be left.</exception>
    public ValueTask ChangeAsync(string name, UserChange change, CancellationToken cancellation) => ChangeAsync(
        (users, _) =>
        {
            var user = users.GetValueOrDefault(name) ?? throw NoSuchUser(name);
            RequireId(change.Gid ?? 0, "gid");
            RequireGroups(change.Groups ?? []);
            users[user.Name] = (change.Password is null ? user : WithPassword(user, change.Password)) with
            {
                Role = change.Role ?? user.Role,
                Disabled = change.Disabled ?? user.Disabled,
                Gid = change.Gid ?? user.Gid,
                Groups = change.Groups ?? user.Groups,
                EnabledAt = user.Disabled && change.Disabled == false ? user.IssueAt(_time.GetUtcNow()) : user.EnabledAt,
                RoleGivenAt = user.Role == Role.None && change.Role > Role.None ? user.IssueAt(_time.GetUtcNow()) : user.RoleGivenAt,
            };
            if (change.Password is not null || change.Role is not null) RequireFitPassword(users[user.Name]);
        },
        cancellation);

    /// <summary>Changes the supplementary groups, starting from those that the user has at that moment.</summary>
    /// <param name="change">Called again if the users were changed concurrently.</param>
    /// <exception cref="UserException">There is no such user, or the groups are invalid.</exception>
    public ValueTask ChangeGroupsAsync(string name, Func<UserRecord, IReadOnlyList<uint>> change, CancellationToken cancellation) =>
        ChangeAsync(
            (users, _) =>
            {
                var user = users.GetValueOrDefault(name) ?? throw NoSuchUser(name);
                users[user.Name] = user with { Groups = change(user) };
                RequireGroups(users[user.Name].Groups);
            },
            cancellation);

    /// <summary>Changes a user on the strength of credentials that were checked against <paramref name="known"/>.</summary>
    /// <param name="change">Called again if the users were changed concurrently.</param>
    /// <returns>The record that was written.</returns>
    /// <exception cref="UserException">The user has other credentials by now, or was disabled or removed.</exception>
    public async ValueTask<UserRecord> UpdateAsync(UserRecord known, Func<UserRecord, UserRecord> change, CancellationToken cancellation)
    {
        var written = known;
        await ChangeAsync(
            (users, _) => users[known.Name] = written = users.GetValueOrDefault(known.Name) is { Disabled: false } now
                && now.Secret.AsSpan().SequenceEqual(known.Secret) && (now.Factor?.Secret).AsSpan().SequenceEqual(known.Factor?.Secret)
                    ? change(now)
                    : throw new UserException(ErrorCode.Conflict, $"user '{known.Name}' was changed meanwhile: log in again"),
            cancellation);
        return written;
    }

    /// <exception cref="UserException">The password is empty or too long.</exception>
    public UserRecord WithPassword(UserRecord user, string password) =>
        user with { Secret = SealPassword(user.Name, password), ShortPassword = IsShort(password) };

    /// <exception cref="UserException">There is no such user.</exception>
    public ValueTask RemoveFactorAsync(string name, CancellationToken cancellation) => ChangeAsync(
        (users, _) => users[name] = (users.GetValueOrDefault(name) ?? throw NoSuchUser(name)) with { Factor = null }, cancellation);

    /// <exception cref="UserException">There is no such user.</exception>
    public ValueTask RemoveAsync(string name, CancellationToken cancellation) => ChangeAsync(
        (users, _) =>
        {
            if (!users.Remove(name)) throw NoSuchUser(name);
        },
        cancellation);

    public async ValueTask<RetiredIds> ReadRetiredAsync(CancellationToken cancellation) =>
        (await ReadRetiredAsync(await _known.ReadAsync(cancellation), cancellation)).Ids;

    /// <summary>Call this before a group is removed.</summary>
    public async ValueTask RetireGidAsync(uint gid, CancellationToken cancellation)
    {
        while (true)
        {
            var (retired, version) = await ReadRetiredAsync(await _known.ReadAsync(cancellation), cancellation);
            if (await TryWriteAsync(retired with { Gids = retired.Gids.With([gid]) }, version, cancellation)) return;
        }
    }

    /// <exception cref="UserException">An id is in the range of the domain. Its files would be those of an account there.</exception>
    public async ValueTask RequireOwnIdsAsync(IReadOnlyList<uint> ids, CancellationToken cancellation)
    {
        if (ids.Count > 0 && await Domain.ReadAsync(cancellation) is { Record: var domain } && ids.Any(domain.Reserves))
            throw Invalid($"the id {ids.First(domain.Reserves)} is reserved for the accounts of a domain");
    }

    private static IEnumerable<uint> IdsOf(IReadOnlyCollection<UserRecord> users) =>
        users.Select(user => user.Uid).Concat(RetiredIds.GidsOf(users));

    private static bool HasId(IEnumerable<UserRecord> users, uint id) =>
        users.Any(user => user.Uid == id || user.Gid == id || user.Groups.Contains(id));

    private static List<UserRecord> Missing(Dictionary<string, UserRecord> users, Dictionary<string, UserRecord> from) =>
        [.. users.Values.Where(user => !ReferenceEquals(from.GetValueOrDefault(user.Name), user))];

    public static UserException NoSuchUser(string name) => new(ErrorCode.NotFound, AccountLookup.WithoutDomain(name) == name
        ? $"user '{UserName.ForLog(name)}' does not exist"
        : $"'{UserName.ForLog(name)}' is no local user; for accounts of a domain, see nasgate domain role and nasgate domain block");

    private static UserException Invalid(string message) => new(ErrorCode.Invalid, message);

    private static void RequireName(string name)
    {
        if (UserName.MistakeIn(name) is { } mistake) throw Invalid(mistake);
    }

    public static void RequireId(uint id, string kind)
    {
        if (id >= IdsEnd || id == AuthenticatedUser.Anonymous.Uid) throw Invalid($"{id} is not a valid {kind}");
    }

    private static void RequireGroups(IReadOnlyList<uint> groups)
    {
        if (groups.Count > GroupsMax) throw Invalid($"a user can have at most {GroupsMax} supplementary groups");
        foreach (var group in groups) RequireId(group, "gid");
    }

    public static bool IsShort(string password) => password.EnumerateRunes().Count() < AdministratorPasswordLettersMin;

    private static void RequireFitPassword(UserRecord user)
    {
        if (user is { Role: Role.Administrator, ShortPassword: true })
        {
            throw Invalid(
                $"the password of {user.Name} is too short: an administrator needs {AdministratorPasswordLettersMin} characters or more");
        }
    }

    private static void RequireAdministratorLeft(IEnumerable<UserRecord> before, IEnumerable<UserRecord> after)
    {
        static bool Administers(UserRecord user) => user is { Role: Role.Administrator, Disabled: false };
        if (!after.Any(Administers) && before.FirstOrDefault(Administers) is { } last)
            throw new UserException(ErrorCode.Conflict, $"{last.Name} is the last administrator: give that role to another user first");
    }

    private void NoteList()
    {
        NoteRights();
        Changed?.Invoke();
    }

    private byte[] SealPassword(string name, string password) =>
        password.Length is 0 or > PasswordLettersMax
            ? throw Invalid($"a password must have 1 to {PasswordLettersMax} characters")
            : _secrets.SealPassword(name, password);

    private async ValueTask<(RetiredIds Ids, long Version)> ReadRetiredAsync(UserSnapshot users, CancellationToken cancellation)
    {
        var value = await _control.ReadAsync(RetiredIds.Key, cancellation);
        try
        {
            return (RetiredIds.Parse(value?.Json, hasUsers: users.Version > 0), value?.Version ?? 0);
        }
        catch (JsonException error)
        {
            throw new ControlPlaneException($"{RetiredIds.Key} cannot be read: {JsonMistake.Describe(error)}", error);
        }
    }

    private async ValueTask<bool> TryWriteAsync(RetiredIds ids, long version, CancellationToken cancellation) =>
        await _control.CompareAndSetAsync(RetiredIds.Key, version, ids.Format(), cancellation) is not null;

    private async ValueTask ChangeAsync(Action<Dictionary<string, UserRecord>, RetiredIds> change, CancellationToken cancellation)
    {
        while (true)
        {
            var before = await _known.ReadAsync(cancellation);
            var (retired, version) = await ReadRetiredAsync(before, cancellation);
            var users = new Dictionary<string, UserRecord>(before.Users, UserName.Comparer);
            change(users, retired);
            RequireAdministratorLeft(before.Users.Values, users.Values);

            // A change concerns few users. Only their ids are looked for among the others.
            var (left, came) = (Missing(before.Users, users), Missing(users, before.Users));
            await RequireOwnIdsAsync([.. IdsOf(came).Distinct().Where(id => !HasId(before.Users.Values, id))], cancellation);

            // Ids are retired before they leave the list, so that a crash in between frees none.
            var next = retired.WithGone(left, left.Count == 0 ? [] : users.Values);
            var mustWrite = version == 0 || next.Format() != retired.Format();
            if (mustWrite && !await TryWriteAsync(next, version, cancellation)) continue;

            var written = await _control.CompareAndSetAsync(Key, before.Version, UserJson.Write(users.Values), cancellation);
            if (written is null) continue;

            _known.Publish(new UserSnapshot(written.Version, users));
            return;
        }
    }
}
