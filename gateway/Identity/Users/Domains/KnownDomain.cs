using System.Text.Json;
using Gateway.FileSystem.Security;
using Gateway.Replication.Control;

namespace Gateway.Identity.Users.Domains;

/// <summary>The domain at one moment.</summary>
/// <param name="Keytab">Unsealed. Null after <c>domain leave</c>, or if it was sealed with another cluster's secret.</param>
internal sealed record DomainSnapshot(long Version, DomainRecord Record, DomainIds? Ids, byte[]? Keytab)
{
    /// <exception cref="OperationException">The cluster has no keys.</exception>
    public static DomainRecord RequireJoined(DomainSnapshot? domain) => domain is { Keytab: not null }
        ? domain.Record
        : throw OperationException.Conflict("the cluster is in no domain", "see nasgate domain status");

    /// <summary>
    /// Gives a user of the domain the gids that groups have got since the logon, and the rule for computers. Returns the same object if
    /// that changes nothing.
    /// </summary>
    public AuthenticatedUser ApplyTo(AuthenticatedUser user)
    {
        if (Ids is null) return user;
        if (user.OtherSids.Any(sid => Ids.IdOf(sid) is not null)) user = user.WithGroups(user.Gid, user.Groups, user.OtherSids, Ids);

        // Domain Computers, Domain Controllers and Read-only Domain Controllers (MS-DTYP 2.4.2.4) tell a computer that was renamed.
        var isComputer = user.Name.EndsWith('$') || ((long)user.Gid - Ids.First) is 515 or 516 or 521;
        var mustBeNamed = isComputer && Record.ComputersAreEveryone == false;
        return mustBeNamed == user.MustBeNamed ? user : user with { MustBeNamed = mustBeNamed };
    }

    public bool Blocks(AuthenticatedUser user) =>
        Record.Blocked.Any(account => account.Id == user.Uid || account.Id == user.Gid || user.Groups.Contains(account.Id))
        || Record.BlockedNames.Contains(user.Name, UserName.Comparer);
}

/// <summary>The latest known <see cref="DomainRecord"/>. Any thread.</summary>
internal sealed class KnownDomain(IControlPlane control, UserSecrets secrets)
{
    private readonly Lock _gate = new();
    private volatile DomainSnapshot? _newest;

    /// <summary>Raised when a newer record is known. Handlers must not block or throw.</summary>
    public event Action? Changed;

    /// <summary>Null if the cluster has never had a domain.</summary>
    public DomainSnapshot? Newest => _newest;

    /// <summary>Seals the secret fields of the record.</summary>
    public UserSecrets Secrets => secrets;

    public bool AcceptsTickets => _newest?.Keytab is not null;

    /// <summary>Set at the start of a gateway. Null in commands that work without one.</summary>
    public IDomainAccounts? Accounts { get; set; }

    /// <summary>Gives ids to the slices of SIDs, as far as it can now. Set at the start of a gateway.</summary>
    public Func<IReadOnlyList<Sid>, Task> AssignIds { private get; set; } = _ => Task.CompletedTask;

    /// <summary>Returns the ids of the same domain, with slices for these SIDs if possible.</summary>
    /// <param name="sids">From a controller or an administrator. SIDs that a client has made up must not use up the slices.</param>
    public async ValueTask<DomainIds> ExtendAsync(DomainIds ids, IEnumerable<Sid> sids)
    {
        var missing = sids.Where(sid => sid.IsIn(ids.Domain) && ids.IdOf(sid) is null).ToList();
        if (missing.Count == 0) return ids;

        await AssignIds(missing);
        return _newest?.Ids is { } now && now.Domain.Equals(ids.Domain) ? now : ids;
    }

    /// <exception cref="ControlPlaneException">The control plane does not answer, or the record is invalid.</exception>
    public async ValueTask<DomainSnapshot?> ReadAsync(CancellationToken cancellation) =>
        Learn(await control.ReadAsync(DomainRecord.Key, cancellation));

    /// <param name="change">May return the same record, to write nothing. Called again if the record was changed concurrently.</param>
    public async ValueTask<DomainSnapshot> ChangeAsync(Func<DomainSnapshot?, DomainRecord> change, CancellationToken cancellation)
    {
        while (true)
        {
            var before = await ReadAsync(cancellation);
            var after = change(before);
            if (before is not null && ReferenceEquals(after, before.Record)) return before;

            // An invalid record would keep every gateway from starting.
            var json = after.ToJson();
            DomainRecord.Parse(json);
            if (Learn(await control.CompareAndSetAsync(DomainRecord.Key, before?.Version ?? 0, json, cancellation)) is { } written)
                return written;
        }
    }

    /// <summary>Takes a value of the control plane. An older one is returned, but does not replace <see cref="Newest"/>.</summary>
    /// <exception cref="ControlPlaneException">The record is invalid. The last known one stays.</exception>
    public DomainSnapshot? Learn(ControlValue? value)
    {
        if (value is null) return null;

        var snapshot = Read(value);
        lock (_gate)
        {
            if (snapshot.Version <= _newest?.Version) return snapshot;

            _newest = snapshot;
        }

        Changed?.Invoke();
        return snapshot;
    }

    /// <summary>Whether an earlier logon by ticket would still succeed, apart from its end.</summary>
    /// <remarks>A session from another gateway may have a gid whose slice is not known here yet. Deny entries would miss it.</remarks>
    public bool Admits(AuthenticatedUser user) => _newest is { Keytab: not null } domain && !domain.Blocks(user)
        && (!user.IsOfDomain || (domain.Ids is { } ids && user.Groups.Append(user.Gid).Append(user.Uid).All(ids.Contains)));

    private DomainSnapshot Read(ControlValue value)
    {
        try
        {
            var record = DomainRecord.Parse(value.Json);
            return new DomainSnapshot(value.Version, record, record.FindIds(), secrets.OpenForDomain(record.Keytab));
        }
        catch (JsonException error)
        {
            throw new ControlPlaneException($"The record of the domain cannot be read: {JsonMistake.Describe(error)}", error);
        }
    }
}
