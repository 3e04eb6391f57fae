using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Cli.Accounts;

/// <summary>Tells what becomes of the API tokens when a user is removed or disabled.</summary>
internal static class UserTokens
{
    public static Task<List<Session>> ListAsync(Invocation run) => new UserCalls(run).AskAsync(
        () => run.AskAsync<List<Session>>($"GET tokens"),
        async (_, control) => AdministrationStore.Read(await control.ReadAsync(AdministrationRecord.Key, run.Stop)).Tokens
            .OrderBy(token => token.Key, StringComparer.Ordinal).Select(token => Session.Of(token.Key, token.Value)).ToList());

    /// <summary>Names the tokens that have ended with a user, and those that end with nobody.</summary>
    /// <param name="tokens">Those before the change.</param>
    public static void Write(Invocation run, string done, string user, List<Session> tokens)
    {
        var ended = tokens.Where(token => UserName.Comparer.Equals(token.MadeBy, user)).Select(token => token.Name).ToList();

        // No user has a colon in the name.
        var staying = tokens.Where(token => token.MadeBy?.Contains(':', StringComparison.Ordinal) != false)
            .Select(token => token.Name).ToList();
        List<string> lines = [done];
        if (ended.Count > 0) lines.Add($"tokens that have ended: {string.Join(", ", ended)}");
        if (staying.Count > 0)
        {
            lines.Add($"tokens that stay valid, because they belong to no user: {string.Join(", ", staying)}");
            lines.Add($"Revoke those that {user} knows: {run.FormatCommand("token remove NAME")}");
        }

        // Scripts may compare the whole output of a cluster without tokens.
        if (lines.Count == 1) run.Report(new { Done = true }, lines);
        else run.Report(new { Done = true, EndedTokens = ended, StayingTokens = staying }, lines);
    }
}
