using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli.Checks;

/// <summary>Detects any gateway on an HTTP port, whatever its secret and version.</summary>
internal static class RunningGateway
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static async Task<bool> IsAtAsync(int port, CancellationToken stop)
    {
        try
        {
            await UnversionedClient.GetStatusAsync(port, stop).WaitAsync(Patience, stop);
            return true;
        }
        catch (Exception error) when (Failure.IsOfCall(error) || error is SettingException or TimeoutException)
        {
            return error.Message.StartsWith(Hosting.AnswersFromStart.NotStarted, StringComparison.Ordinal);
        }
    }
}
