using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Files;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>The caller's own password, second factor and folders. A change ends all sessions of the user, and returns a new one.</summary>
internal static class AccountRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("PUT account/password", Role.Viewer, "account passwd", "Change your own password")
            .Answers<PasswordChange, Session>((call, change) => ChangeAsync(
                call, change.Password, user => call.Operations.Accounts.SetPasswordAsync(user, change.NewPassword, call.Aborted))),
        new Route("POST account/keys", Role.Viewer, "account enrol", "Create a key for an authenticator app. Nothing is stored")
            .Unaudited().Shows(MakeKey),
        new Route("PUT account/second-factor", Role.Viewer, "account enrol", "Make a key your second factor")
            .Answers<Enrolment, Session>((call, wanted) => ChangeAsync(
                call, wanted.Password, user => call.Operations.Accounts.EnrolAsync(user, wanted.Key, wanted.Otp, call.Aborted))),
        new Route("POST account/second-factor/removal", Role.Viewer, "account unenrol", "Remove your own second factor")
            .Answers<FactorRemoval, Session>((call, proof) => ChangeAsync(
                call, proof.Password, user => call.Operations.Accounts.RemoveFactorAsync(user, proof.Otp, call.Aborted))),
        new Route("GET account/folders", Role.Viewer, "account folders", "List the shared folders that you can open")
            .Answers(async call => await call.GatherAsync(await OwnFolders.ListAsync(call))),
    ];

    private static string NameOf(ApiCall call) => call.Identity.Kind == IdentityKind.Person
        ? call.Identity.Name
        : throw new ApiException(409, "you are not logged in as a user", "run nasgate login, or change a user with nasgate user");

    private static FactorKey MakeKey(ApiCall call)
    {
        var (key, label) = (SecondFactors.NewKey(), Uri.EscapeDataString($"{NameOf(call)}@{call.Http.Request.Host.Host}"));
        return new FactorKey(key, $"otpauth://totp/Nasgate:{label}?secret={key}&issuer=Nasgate");
    }

    // Not 401, which tells a client that its session has ended.
    private static async Task<Session> ChangeAsync(ApiCall call, string password, Func<UserRecord, Task<UserRecord>> change)
    {
        var logons = call.Api.Logons;
        var user = await logons.Passwords.CheckAsync(NameOf(call), password, call.Identity.From, call.Aborted)
            ?? throw new ApiException(403, "the password is wrong");

        // This gateway may have admitted the session by an older list of users.
        if (PasswordLogon.StampOf(user) != call.Identity.Stamp) throw new ApiException(401, "you are not logged in", "run nasgate login");

        var identity = logons.Passwords.Describe(call.Identity, await change(user)) with { Issued = user.IssueAt(call.Now) };
        if (user.Domain is var (_, ticket)) identity = DomainPasswords.WithTicket(identity, ticket) with { Expires = identity.Expires };
        return Session.Of(identity, logons.Tokens.Seal(identity));
    }
}

/// <param name="Password">Your current password.</param>
/// <param name="NewPassword">The new password, of at least 8 characters.</param>
internal sealed record PasswordChange(string Password, string NewPassword)
{
    // The generated methods of these records would print their secrets.
    public override string ToString() => nameof(PasswordChange);
}

/// <param name="Key">A random key in Base32, for an authenticator app.</param>
/// <param name="Uri">The same as an otpauth URI, for a QR code.</param>
internal sealed record FactorKey(string Key, string Uri)
{
    public override string ToString() => nameof(FactorKey);
}

/// <param name="Key">A key from <c>POST account/keys</c>.</param>
/// <param name="Otp">The code that the app shows for that key.</param>
internal sealed record Enrolment(string Password, string Key, string Otp)
{
    public override string ToString() => nameof(Enrolment);
}

internal sealed record FactorRemoval(string Password, string Otp)
{
    public override string ToString() => nameof(FactorRemoval);
}
