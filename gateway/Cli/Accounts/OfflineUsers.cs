using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Replication.Control;

namespace Gateway.Cli.Accounts;

/// <summary>Changes the users in the files of a gateway that is not running.</summary>
internal static class OfflineUsers
{
    /// <exception cref="StartException">No gateway has run in the directory, or one is running but unreachable.</exception>
    public static async Task UseAsync(GatewayPlace place, Func<UserOperations, IControlPlane, Task> use)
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
