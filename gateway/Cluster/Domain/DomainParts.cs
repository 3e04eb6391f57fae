using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Domain;

/// <summary>Composes a gateway's side of its domain. Without a domain, none of it loads a library or uses the network.</summary>
internal sealed class DomainParts : IAsyncDisposable
{
    private readonly DirectoryLink _link;

    public DomainParts(IControlPlane control, UserDirectory users, ClusterFormats formats, TimeProvider time)
    {
        var (known, controllers, keyring) = (users.Domain, new Controllers(time), new Keyring(users.Domain.Secrets, time));
        _link = new DirectoryLink(controllers, keyring, time);
        var accounts = new CachedAccounts(known, _link, new PasswordTickets(controllers, users.Tickets), time);
        Slices = new DomainSlices(control, users, formats, time);
        Admission = new DomainAdmission(control, users, formats, keyring, Slices);
        known.Accounts = accounts;
        known.AssignIds = Slices.TryAssignAsync;
        Join = new DomainJoin(known, controllers, keyring, Admission);
        Import = new KeytabImport(known, controllers, keyring, Admission);
        Aliases = new DomainAliases(known, controllers);
        Blocks = new DomainBlocks(known, accounts, time);
        Rotation = new KeyRotation(control, known, new PendingPassword(controllers, keyring).ApplyAsync, time);
        Health = new DomainHealth(known, new KeyTest(controllers, keyring), time);
    }

    public DomainAdmission Admission { get; }

    public DomainJoin Join { get; }

    public KeytabImport Import { get; }

    public DomainAliases Aliases { get; }

    public DomainBlocks Blocks { get; }

    public DomainSlices Slices { get; }

    public KeyRotation Rotation { get; }

    public DomainHealth Health { get; }

    public ValueTask DisposeAsync() => _link.DisposeAsync();
}
