using Gateway.Replication.Control;
using Gateway.Users;

namespace Gateway.Admin;

/// <summary>Carries out the sealed requests of <c>/api/users</c>.</summary>
internal static class UserAdministration
{
    public static async Task<UserAnswer> DoAsync(UserDirectory users, UserRequest request, CancellationToken cancellation)
    {
        try
        {
            return new UserAnswer(null, await ChangeAsync(users, request, cancellation));
        }
        catch (Exception error) when (error is UserException or ControlPlaneException)
        {
            return new UserAnswer(error.Message, []);
        }
    }

    private static async Task<IReadOnlyList<UserReport>> ChangeAsync(
        UserDirectory users, UserRequest request, CancellationToken cancellation)
    {
        switch (request.Action)
        {
            case UserAction.List:
                return [.. (await users.ListAsync(cancellation)).Select(UserReport.Of)];
            case UserAction.Add:
                var added = new NewUser(request.Name, request.Password ?? "")
                {
                    Uid = request.Uid,
                    Gid = request.Gid,
                    Groups = request.Groups,
                };
                return [UserReport.Of(await users.AddAsync(added, cancellation))];
            case UserAction.SetPassword:
                await users.SetPasswordAsync(request.Name, request.Password ?? "", cancellation);
                return [];
            case UserAction.Remove:
                await users.RemoveAsync(request.Name, cancellation);
                return [];
            case UserAction.Disable or UserAction.Enable:
                await users.SetDisabledAsync(request.Name, request.Action == UserAction.Disable, cancellation);
                return [];
            default:
                throw new UserException($"unknown action {request.Action}");
        }
    }
}
