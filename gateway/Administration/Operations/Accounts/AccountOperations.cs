using Gateway.Hosting;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>What users change about their own account, and who needs a second factor. Callers check the user's password first.</summary>
internal sealed class AccountOperations(GatewayParts gateway)
{
    /// <summary>An older gateway would not ask for the code, and would drop all keys when it changes a user.</summary>
    private static readonly FormatNeed Need = new("a second factor", 5);

    public ConsoleUsers Users { get; } = new(gateway);

    public SecondFactors Factors => field ??= new(Users.UpdateFactorAsync, gateway.Secret, gateway.Time);

    public async Task<UserRecord> SetPasswordAsync(UserRecord user, string password, CancellationToken cancellation) =>
        user.Domain is not null ? throw OperationException.Conflict("your password is that of the domain", "change it on your computer")
        : UserDirectory.IsShort(password)
            ? throw OperationException.Invalid($"the new password needs {UserDirectory.AdministratorPasswordLettersMin} characters or more")
            : await gateway.Users.UpdateAsync(user, now => gateway.Users.WithPassword(now, password), cancellation);

    public async Task<UserRecord> EnrolAsync(UserRecord user, string key, string code, CancellationToken cancellation)
    {
        await RequireFormatAsync(cancellation);
        return await Factors.EnrolAsync(user, key, code, cancellation);
    }

    public async Task<UserRecord> RemoveFactorAsync(UserRecord user, string code, CancellationToken cancellation)
    {
        if (user.Factor is null) throw OperationException.Conflict("you have no second factor");
        if (!await Factors.AcceptAsync(user, code, cancellation))
            throw new OperationException(ErrorCode.PermissionDenied, "the code is wrong, or was already used");
        return await Users.UpdateFactorAsync(user, _ => null, cancellation);
    }

    public async Task SetRuleAsync(FactorRule rule, CancellationToken cancellation)
    {
        if (rule != FactorRule.Off) await RequireFormatAsync(cancellation);
        await gateway.Administration.ChangeAsync(known => known with { SecondFactor = rule }, cancellation);
    }

    private async Task RequireFormatAsync(CancellationToken cancellation)
    {
        await gateway.Formats.RequireAsync(Need, cancellation);
        await gateway.Formats.RaiseAsync(gateway.Control, Need, cancellation);
    }
}
