using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Suggests a user or a volume for a mistyped name. The API decides whether the caller may list them.</summary>
internal static class NameSuggestion
{
    /// <summary>Null if the error is about something else, no name is close, or the names cannot be listed.</summary>
    public static async Task<string?> FindAsync(Invocation run, OperationException error)
    {
        // The form of OperationException.NotFound.
        if (error.Message.Split('\'') is not [var kind and ("user " or "volume "), var typed, " does not exist"]) return null;
        try
        {
            var names = kind == "user "
                ? (await run.AskAsync<List<UserReport>>($"GET users")).Select(user => user.Name)
                : (await run.AskAsync<StatusReport>($"GET status")).Volumes.Select(volume => volume.Name);
            return Misspelling.Nearest(typed, names.Where(name => name != typed));
        }
        catch (Exception failure) when (Failure.IsOfCall(failure))
        {
            // The caller reports the first error.
            return null;
        }
    }
}
