using Gateway.Cli;

namespace Gateway;

internal static class Program
{
    private static Task<int> Main(string[] arguments)
    {
        EnsureHome();
        return CommandLine.RunAsync(arguments, Environment.GetEnvironmentVariable);
    }

    // The runtime's TLS throws if the user has no home, as a bare user id in a container. Its other parts take "/" then.
    private static void EnsureHome() => Environment.SetEnvironmentVariable(
        "HOME", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify));
}
