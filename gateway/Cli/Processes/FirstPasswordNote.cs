using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Cli.Processes;

/// <summary>Gives the password of the first user to the administrator, and keeps it out of logs.</summary>
internal static class FirstPasswordNote
{
    /// <summary>True if the output is a terminal, and not a log. A container logs the terminal of its first process too.</summary>
    public static bool MayPrintSecrets => !Console.IsOutputRedirected && Environment.ProcessId != 1;

    /// <summary>Returns the line to print. Unless that has the password, it names a file that only the gateway's user can read.</summary>
    public static string Deliver(string password, GatewayOptions options)
    {
        var change = $"change it with {options.CommandOf($"user passwd {FirstUser.Name}")}";
        if (MayPrintSecrets) return $"SMB user {FirstUser.Name}, password {password} (shown only now; {change})";

        // A cluster that has lost its records makes the first user again.
        var file = Path.Join(options.Process.DataDirectory, "first-password");
        File.Delete(file);
        NewFile.Write(file, password + "\n", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return $"The password of the SMB user {FirstUser.Name} is in {file} ({change})";
    }
}
