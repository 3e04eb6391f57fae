using Gateway.Administration.Operations.Accounts;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>Translates the requests of <c>/api/users</c> into operations. Any thread.</summary>
internal sealed class SealedUserRequests(UserOperations users, AdminSeal seal, TimeProvider time)
{
    private readonly SealedRequests<UserRequest, UserAnswer> _requests = new(
        seal, [], time, UserRequestJson.Default.UserRequest, UserRequestJson.Default.UserAnswer);

    /// <summary>Returns the sealed answer, or null if the request must not be answered.</summary>
    public Task<byte[]?> AnswerAsync(byte[] message, CancellationToken cancellation) => _requests.AnswerAsync(
        message, async request => new UserAnswer(null, await RunAsync(request, cancellation)), problem => new UserAnswer(problem, []));

    private async Task<IReadOnlyList<UserReport>> RunAsync(UserRequest request, CancellationToken cancellation)
    {
        var (name, password) = (request.Name, request.Password ?? "");
        if (request.Action == UserAction.List) return await users.ListAsync(cancellation);
        if (request.Action == UserAction.Add)
        {
            var user = new NewUser(name, password) { Uid = request.Uid, Gid = request.Gid, Groups = request.Groups };
            return [await users.AddAsync(user, cancellation)];
        }

        await (request.Action switch
        {
            UserAction.SetPassword => users.ChangeAsync(name, new UserChange(password), cancellation),
            UserAction.Remove => users.RemoveAsync(name, cancellation),
            UserAction.Disable => users.ChangeAsync(name, new UserChange(Disabled: true), cancellation),
            UserAction.Enable => users.ChangeAsync(name, new UserChange(Disabled: false), cancellation),
            _ => throw OperationException.Invalid($"unknown action {request.Action}"),
        });
        return [];
    }
}
