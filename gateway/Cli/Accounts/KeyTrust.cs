using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Alerts;
using Spectre.Console;

namespace Gateway.Cli.Accounts;

/// <summary>Decides whether to trust a gateway's key, before any secret is sent to it.</summary>
internal static class KeyTrust
{
    /// <summary>Asks the user if neither a certificate authority nor a known fingerprint vouches for the key.</summary>
    /// <param name="clusterKey">A further fingerprint that is trusted, or null.</param>
    public static async Task<SavedLogin> EstablishAsync(SavedLogin login, string? clusterKey, CancellationToken stop)
    {
        string? shown = null;
        using var api = login.Open(fingerprint => shown = fingerprint);
        try
        {
            await api.AskAsync<Health>($"GET health", null, stop);
            return login;
        }
        catch (Exception error) when (Failure.IsOfCall(error) && shown is not null)
        {
            if (shown != clusterKey) await ConfirmAsync(login, shown, stop);
            return login with { Fingerprint = shown };
        }
    }

    private static async Task ConfirmAsync(SavedLogin login, string shown, CancellationToken stop)
    {
        var fact =
            $"the key of {login.Address} has the SHA-256 {shown}{(login.Fingerprint is null ? "" : ", which is not the expected one")}";
        if (Console.IsInputRedirected || login.Fingerprint is not null)
        {
            throw new OperationException(
                ErrorCode.Unauthenticated, $"{fact}; if nasgate console on the gateway prints the same, pass it with --fingerprint");
        }

        var prompts = Terminal.OpenForPrompts();
        prompts.WriteLine(fact);
        if (!await prompts.ConfirmAsync("Does nasgate console on the gateway print the same?", defaultValue: false, stop))
            throw new OperationException(ErrorCode.Unauthenticated, "the key is not trusted");
    }
}
