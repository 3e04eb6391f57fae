using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;

namespace Gateway.Cli.Accounts;

/// <summary>The command <c>logout</c>.</summary>
internal static class LogoutCommand
{
    public static Command Logout(CommonSettings common, Func<string, string?> environment)
    {
        var command = new Command("logout", "Log out; commands use the local gateway again") { common.UnusedData, common.Json };
        command.SetAction(async (parse, stop) =>
        {
            var file = SavedLogin.FileOf(environment);
            var login = SavedLogin.Read(file);
            if (login is not null)
            {
                File.Delete(file);
                await EndSessionAsync(login, stop);
            }

            Output.Write(parse.GetValue(common.Json), new { Done = true }, login is null ? "Not logged in." : $"Logged out of {login}.");
        });
        return command;
    }

    private static async Task EndSessionAsync(SavedLogin login, CancellationToken stop)
    {
        using var api = login.Open();
        try
        {
            await api.SendAsync($"DELETE session", null, stop);
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            await Console.Error.WriteLineAsync($"nasgate: logged out on this machine only: {error.Message}", CancellationToken.None);
        }
    }
}
