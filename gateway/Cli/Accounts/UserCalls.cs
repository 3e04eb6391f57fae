using Gateway.Administration.Api.Client;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Gateway.Replication.Control;

namespace Gateway.Cli.Accounts;

/// <summary>Reads and changes users through the API, or in the local gateway's files if it is not running.</summary>
internal sealed class UserCalls(Invocation run)
{
    public Task<List<UserReport>> ListAsync() =>
        AskAsync(() => run.AskAsync<List<UserReport>>($"GET users"), (users, _) => users.ListAsync(run.Stop));

    public async Task<UserReport> GetAsync(string name)
    {
        if ((await ListAsync()).Find(user => UserName.Comparer.Equals(user.Name, name)) is { } found) return found;

        await DomainSuggestion.RefuseAsync(run, name);
        throw UserDirectory.NoSuchUser(name);
    }

    public Task<UserReport> AddAsync(NewUser user) =>
        AskAsync(() => run.AskAsync<UserReport>($"POST users", user), (users, _) => users.AddAsync(user, run.Stop));

    public Task ChangeAsync(string name, UserChange change) =>
        SendAsync(() => run.SendAsync($"PATCH users/{name}", change), (users, _) => users.ChangeAsync(name, change, run.Stop), name);

    public Task RemoveAsync(string name) =>
        SendAsync(() => run.SendAsync($"DELETE users/{name}"), (users, _) => users.RemoveAsync(name, run.Stop), name);

    public Task RemoveFactorAsync(string name) =>
        SendAsync(() => run.SendAsync($"DELETE users/{name}/second-factor"), (users, _) => users.RemoveFactorAsync(name, run.Stop));

    /// <summary>The gids of the groups that have a name.</summary>
    public Task<IReadOnlyDictionary<string, uint>> ListGroupsAsync() => AskAsync<IReadOnlyDictionary<string, uint>>(
        async () => (await run.AskAsync<List<GroupReport>>($"GET groups")).Where(group => group.Name is not null)
            .ToDictionary(group => group.Name!, group => group.Gid),
        async (_, control) => AdministrationStore.Read(await control.ReadAsync(AdministrationRecord.Key, run.Stop)).Groups);

    public async Task<T> AskAsync<T>(Func<Task<T>> online, Func<UserOperations, IControlPlane, Task<T>> offline)
    {
        T answer = default!;
        await SendAsync(async () => answer = await online(), async (users, control) => answer = await offline(users, control));
        return answer;
    }

    private async Task SendAsync(Func<Task> online, Func<UserOperations, IControlPlane, Task> offline, string? user = null)
    {
        try
        {
            await online();
        }
        catch (OperationException error) when (error.Code == ErrorCode.NotFound && user is not null)
        {
            await DomainSuggestion.RefuseAsync(run, user);
            throw;
        }
        catch (StartException error) when (ApiClient.IsAbsence(error) && run.IsLocal)
        {
            await UseOfflineAsync(run.Access.PlaceOf(run.Parse), offline);
        }
    }

    /// <summary>Changes the users in the files of a gateway that is not running.</summary>
    /// <exception cref="StartException">No gateway has run in the directory, or one is running but unreachable.</exception>
    private static async Task UseOfflineAsync(GatewayPlace place, Func<UserOperations, IControlPlane, Task> use)
    {
        var (data, _, secret) = place;
        var directory = ClusterControl.DirectoryIn(data);
        if (!Directory.Exists(directory))
            throw new StartException($"no gateway answers, and none has run in {data}");
        if (DirectoryOwner.FindOtherThanRoot(directory) is { } owner)
            throw new StartException($"{directory} belongs to the user with uid {owner}: run this as that user, or start the gateway");
        try
        {
            using var control = EmbeddedControlPlane.Open(directory);
            var users = new UserDirectory(control, new UserSecrets(secret), TimeProvider.System);
            await use(new UserOperations(users), control);
        }
        catch (Exception error) when (error is ControlPlaneException or UnauthorizedAccessException)
        {
            throw new StartException($"no gateway answers on that port, and its files cannot be changed: {error.Message}", error);
        }
    }
}
