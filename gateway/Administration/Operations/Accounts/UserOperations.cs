using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Manages users. It needs only the control plane, so commands use it directly while the gateway is stopped.</summary>
/// <param name="formats">Null while the gateway is stopped.</param>
internal sealed class UserOperations(UserDirectory users, ClusterFormats? formats = null)
{
    /// <summary>An older gateway drops all roles when it changes a user.</summary>
    private static readonly FormatNeed Roles = new("a role", 2);

    public async Task<List<UserReport>> ListAsync(CancellationToken cancellation) =>
        [.. (await users.ListAsync(cancellation)).Select(UserReport.Of)];

    public async Task<UserReport> AddAsync(NewUser user, CancellationToken cancellation)
    {
        await RequireFormatAsync(user.Role, cancellation);
        return UserReport.Of(await users.AddAsync(user, cancellation));
    }

    public async Task ChangeAsync(string name, UserChange change, CancellationToken cancellation)
    {
        await RequireFormatAsync(change.Role, cancellation);
        await users.ChangeAsync(name, change, cancellation);
    }

    public async Task RemoveFactorAsync(string name, CancellationToken cancellation) => await users.RemoveFactorAsync(name, cancellation);

    public async Task RemoveAsync(string name, CancellationToken cancellation) => await users.RemoveAsync(name, cancellation);

    private Task RequireFormatAsync(Role? role, CancellationToken cancellation) =>
        role is null or Role.None || formats is null ? Task.CompletedTask : formats.RequireAsync(Roles, cancellation);
}
