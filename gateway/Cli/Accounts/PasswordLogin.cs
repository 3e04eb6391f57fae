using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Resources;
using Gateway.Identity.Users;

namespace Gateway.Cli.Accounts;

/// <summary>Asks for a password, and for a one-time code if the gateway wants one.</summary>
internal static class PasswordLogin
{
    public static async Task<Session> RunAsync(ApiClient api, string user, bool fromInput, CancellationToken stop)
    {
        var logon = new Logon(user, UserInput.ReadPassword(fromInput, isNew: false));
        try
        {
            var session = await api.AskAsync<Session>($"POST session", logon, stop);
            if (session.SecondFactor == FactorState.Missing)
                await Console.Error.WriteLineAsync("nasgate: you must set up a second factor first: run nasgate account enrol");
            return session;
        }
        catch (CodeNeededException)
        {
            return await api.AskAsync<Session>($"POST session", logon with { Otp = UserInput.ReadCode() }, stop);
        }
    }
}
