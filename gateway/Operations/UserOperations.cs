using Gateway.Admin;
using Gateway.Users;

namespace Gateway.Operations;

/// <summary>Manages users. It needs only the control plane, so commands use it directly while the gateway is stopped.</summary>
internal sealed class UserOperations(UserDirectory users)
{
    public async Task<List<UserReport>> ListAsync(CancellationToken cancellation) =>
        [.. (await users.ListAsync(cancellation)).Select(UserReport.Of)];

    public async Task<UserReport> AddAsync(NewUser user, CancellationToken cancellation) =>
        UserReport.Of(await users.AddAsync(user, cancellation));

    public async Task ChangeAsync(string name, UserChange change, CancellationToken cancellation) =>
        await users.ChangeAsync(name, change, cancellation);

    public async Task RemoveAsync(string name, CancellationToken cancellation) => await users.RemoveAsync(name, cancellation);
}
