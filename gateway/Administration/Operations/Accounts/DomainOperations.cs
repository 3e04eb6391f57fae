using System.Buffers.Text;
using System.Net;
using Gateway.Cluster.Domain;
using Gateway.Hosting;
using Gateway.Identity.Users.Domains;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Accounts;

/// <param name="Target">Where to join, and as what.</param>
/// <param name="User">A user of the domain who may create computers.</param>
/// <param name="Password">The password of that user. It is not stored.</param>
internal sealed record DomainJoinRequest(JoinTarget Target, string User, string Password);

/// <param name="Name">A host name. One without dots is completed with the domain.</param>
/// <param name="User">A user of the domain who may change the computer account.</param>
/// <param name="Password">The password of that user. It is not stored.</param>
/// <param name="Remove">Removes the name instead of adding it.</param>
internal sealed record AliasChange(string Name, string User, string Password, bool Remove = false);

/// <param name="Keytab">The file, in Base64.</param>
/// <param name="Names">The host names that clients use. By default those in the keytab.</param>
/// <param name="Servers">The controllers or KDCs to use instead of those in DNS.</param>
/// <param name="Plain">The realm is not Active Directory: its principals are the cluster's own users.</param>
internal sealed record NewKeytab(
    string Keytab, IReadOnlyList<string>? Names = null, IReadOnlyList<string>? Servers = null, bool Plain = false);

/// <summary>The cluster's membership in a domain.</summary>
internal sealed class DomainOperations(GatewayParts gateway)
{
    /// <summary>Viewers can ask for tests. Beyond this many at once, they get the latest findings.</summary>
    private const int TestsMax = 4;

    private readonly KnownDomain _known = gateway.Users.Domain;
    private readonly DomainParts _parts = gateway.Domain;
    private int _tests;

    /// <summary>Set at the start of a gateway.</summary>
    public NetworkPresence? Presence { private get; set; }

    /// <param name="tests">Asks a controller now.</param>
    public async Task<DomainReport> ReportAsync(bool tests, CancellationToken cancellation)
    {
        try
        {
            if (tests && Interlocked.Increment(ref _tests) <= TestsMax) await _parts.Health.TestAsync(cancellation);
            return DomainReport.Of(_known.Newest?.Record, [.. _parts.Health.Checks, .. CheckNetwork()]);
        }
        finally
        {
            if (tests) Interlocked.Decrement(ref _tests);
        }
    }

    public Task<List<DomainCheck>> CheckAsync(JoinTarget target, CancellationToken cancellation) =>
        _parts.Join.CheckAsync(target, cancellation);

    public Task<DomainReport> JoinAsync(DomainJoinRequest asked, CancellationToken cancellation) => ReportAfterAsync(
        _parts.Join.JoinAsync(asked.Target, asked.User, asked.Password, Presence?.LocalName, cancellation), tests: true, cancellation);

    public Task<DomainReport> ImportAsync(NewKeytab asked, CancellationToken cancellation)
    {
        if (!Base64.IsValid(asked.Keytab)) throw OperationException.Invalid("the keytab must be in Base64");

        var file = KeytabFile.Parse(Convert.FromBase64String(asked.Keytab), asked.Names ?? []);
        var import = _parts.Import.ImportAsync(file, DomainNames.ParseServers(asked.Servers), asked.Plain, cancellation);
        return ReportAfterAsync(import, tests: true, cancellation);
    }

    public Task<DomainReport> RotateAsync(CancellationToken cancellation) =>
        ReportAfterAsync(_parts.Rotation.RotateAsync(cancellation), tests: true, cancellation);

    public Task<DomainReport> ChangeAliasAsync(AliasChange asked, CancellationToken cancellation) => ReportAfterAsync(
        _parts.Aliases.ChangeAsync(asked.Name, asked.Remove, asked.User, asked.Password, cancellation), tests: true, cancellation);

    public async Task<DomainReport> BlockAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return await ReportAfterAsync(_parts.Blocks.BlockAsync(name.Trim(), cancellation), tests: false, cancellation);
        }
        catch (OperationException error) when (error.Code == ErrorCode.NotFound)
        {
            throw new OperationException(error.Code, error.Message, await gateway.Users.Lookup.AdviseAsync(name, cancellation));
        }
    }

    public Task<DomainReport> UnblockAsync(string name, CancellationToken cancellation) =>
        ReportAfterAsync(_parts.Blocks.UnblockAsync(name.Trim(), cancellation), tests: false, cancellation);

    public Task<DomainReport> SetComputersAsync(bool areEveryone, CancellationToken cancellation) =>
        ReportAfterAsync(_parts.Admission.SetComputersAsync(areEveryone, cancellation), tests: false, cancellation);

    /// <summary>Needs no controller. The ids stay reserved.</summary>
    public async Task<DomainReport> LeaveAsync(bool isConfirmed, CancellationToken cancellation)
    {
        await _known.ChangeAsync(
            now => now?.Record.Keytab is null ? throw OperationException.Conflict("the cluster is in no domain")
                : isConfirmed ? now.Record.WithoutKeys() with { Servers = [] }
                : throw OperationException.Conflict($"all users of {now.Record.Realm} would lose access", "confirm to leave anyway"),
            cancellation);
        return await ReportAsync(tests: false, cancellation);
    }

    private async Task<DomainReport> ReportAfterAsync(Task change, bool tests, CancellationToken cancellation)
    {
        try
        {
            await change;
        }
        catch (Exception error) when (DomainFailures.Explain(error) is { } failure)
        {
            throw failure;
        }

        return await ReportAsync(tests, cancellation);
    }

    /// <summary>What keeps the clients of a domain from reaching the cluster.</summary>
    private DomainCheck[] CheckNetwork()
    {
        if (gateway.Users.Domain.Newest is not { Keytab: not null, Record: var domain }) return [];
        if (IPAddress.IsLoopback(gateway.Options.Listen))
            return [DomainCheck.Warning("network", "only this machine is served", NetworkChoice.Advise(gateway.Options))];

        return DomainCheck.OfAnnounced(Presence?.LocalName, domain) is { } unknown ? [unknown] : [];
    }
}
