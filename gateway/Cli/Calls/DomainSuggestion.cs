using Gateway.Administration.Operations.Accounts;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cli.Calls;

/// <summary>Suggests a user of the domain for a name that was taken as that of a local user.</summary>
internal static class DomainSuggestion
{
    /// <summary>The full name, quoted for a shell. Null if the domain has no such user, or cannot be asked.</summary>
    public static async Task<string?> FindAsync(Invocation run, string typed)
    {
        try
        {
            if (await run.AskAsync<DomainReport>($"GET domain") is not { State: DomainState.Joined, ShortName: { } domain }) return null;

            var name = IsBare(typed) ? $@"{domain}\{typed}" : typed;
            var account = await run.AskAsync<DomainAccount>($"GET domain/account?name={name}");
            return account.IsGroup ? null : ShellWord.Quote(account.Name);
        }
        catch (Exception failure) when (Failure.IsOfCall(failure))
        {
            // The caller reports its own result.
            return null;
        }
    }

    public static bool IsBare(string name) => !name.AsSpan().ContainsAny('\\', '@');

    /// <summary>Explains that a command for local users was given one of the domain. Returns if that is not the cause.</summary>
    public static async Task RefuseAsync(Invocation run, string typed)
    {
        if (await FindAsync(run, typed) is not { } name) return;

        throw new OperationException(
            ErrorCode.NotFound,
            $"there is no local user '{typed}'; for the user of the domain, use nasgate domain block {name} or nasgate domain role set");
    }
}
