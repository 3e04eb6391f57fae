using Gateway.Cli;
using Gateway.Cli.Calls;

namespace Gateway;

internal static class Program
{
    private static async Task<int> Main(string[] arguments)
    {
        EnsureHome();
        var code = await CommandLine.RunAsync(arguments, Environment.GetEnvironmentVariable);

        // Whoever answers a question with Ctrl-C does not want the rest of the script either.
        if (code == ExitCode.Interrupted && StandardInput.WasInterrupted) await StopSignals.DieOfInterruptAsync();
        return code;
    }

    // The runtime's TLS throws if the user has no home, as a bare user id in a container. Its other parts take "/" then.
    private static void EnsureHome() => Environment.SetEnvironmentVariable(
        "HOME", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));
}
