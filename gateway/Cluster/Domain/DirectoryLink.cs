using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>Searches Active Directory as the cluster's account. Any thread.</summary>
internal interface IDirectoryLink
{
    /// <param name="search">An empty root stands for the domain.</param>
    /// <exception cref="DomainUnavailableException">No controller has answered within its time limit.</exception>
    Task<List<LdapEntry>> SearchAsync(DomainRecord domain, LdapSearch search);
}

/// <summary>Keeps one connection, and runs the searches on it in turn.</summary>
internal sealed class DirectoryLink(Controllers controllers, Keyring keyring, TimeProvider time) : IDirectoryLink, IAsyncDisposable
{
    public const int WaitingMax = 256;

    private static readonly TimeSpan SearchMax = TimeSpan.FromSeconds(5);

    /// <summary>Controllers and firewalls drop idle connections, some silently.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(3);

    /// <summary>For this long after a failure, searches fail at once.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>The same after imported keys were refused, until there are others. Attempts could lock the account.</summary>
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMinutes(10);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;
    private int _waiting;

    // Only the search whose turn it is uses these.
    private (LdapConnection Ldap, string Root, string? Sid, long UsedAt)? _open;
    private (string Message, DateTimeOffset? Keys, long At, TimeSpan Pause)? _failure;

    public Task<List<LdapEntry>> SearchAsync(DomainRecord domain, LdapSearch search)
    {
        lock (_gate)
        {
            if (_waiting == WaitingMax || _stopping.IsCancellationRequested)
                return Task.FromException<List<LdapEntry>>(new DomainUnavailableException("too many requests to the domain are waiting"));

            _waiting++;
            var searching = RunAfterAsync(_last, domain, search);
            _last = searching;
            return searching;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task last;
        lock (_gate) last = _last;
        await last.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Close();
        _stopping.Dispose();
    }

    private async Task<List<LdapEntry>> RunAfterAsync(Task before, DomainRecord domain, LdapSearch search)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_gate) _waiting--;
        var keys = domain.Keys?.Current;
        if (_failure is { } failure && failure.Keys == keys?.Since && time.GetElapsedTime(failure.At) < failure.Pause)
            throw new DomainUnavailableException(failure.Message);

        try
        {
            return await TryOpenConnectionAsync(domain, search)
                ?? await controllers.UseAsync(domain, (found, limit) => ConnectAsync(found, domain, search, limit), _stopping.Token);
        }
        catch (Exception error) when (
            error is DomainUnavailableException or KerberosException or LdapException or OperationCanceledException)
        {
            var pause = error is KerberosException { Error: KerberosException.WrongKey } && keys?.Password is null ? RefusalPause : Pause;

            // One refused search says nothing about the others.
            if (_open is null) _failure = (error.Message, keys?.Since, time.GetTimestamp(), pause);
            throw new DomainUnavailableException(error.Message, error);
        }
    }

    private async Task<List<LdapEntry>?> TryOpenConnectionAsync(DomainRecord domain, LdapSearch search)
    {
        try
        {
            if (_open is { } open && open.Sid == domain.Sid && time.GetElapsedTime(open.UsedAt) < IdleMax)
                return await controllers.LimitAsync(SearchMax, limit => AskAsync(search, limit), _stopping.Token);
        }
        catch (Exception error) when (Controllers.IsOutage(error) || error is LdapException)
        {
            // A connection ends with its ticket. A new one tells whether the controller is away.
        }

        Close();
        return null;
    }

    private async Task<List<LdapEntry>> ConnectAsync(Controller controller, DomainRecord domain, LdapSearch search, CancellationToken limit)
    {
        using var tickets = controller.OpenTickets(limit);
        await keyring.LogOnAsync(tickets, domain);
        _open = (await controller.BindAsync(tickets, limit), controller.Root, domain.Sid, 0);
        return await AskAsync(search, limit);
    }

    private async Task<List<LdapEntry>> AskAsync(LdapSearch search, CancellationToken limit)
    {
        var open = _open!.Value;
        _open = open with { UsedAt = time.GetTimestamp() };
        try
        {
            return await open.Ldap.SearchAsync(search.Root.Length > 0 ? search : search with { Root = open.Root }, limit);
        }
        catch (Exception error) when (Controllers.IsOutage(error))
        {
            Close();
            throw;
        }
    }

    private void Close()
    {
        _open?.Ldap.Dispose();
        _open = null;
    }
}
