using System.Diagnostics;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The unit <c>nasgate</c> of the Debian package.</summary>
internal static class SystemdUnit
{
    private const string Name = "nasgate";

    /// <summary>Whether root runs the program of the package on a machine with systemd (sd_booted(3)).</summary>
    public static bool IsAvailable =>
        Environment.IsPrivilegedProcess && DebianPackage.IsAdministered && Directory.Exists("/run/systemd/system");

    /// <summary>Gives a directory to the user of the service.</summary>
    /// <exception cref="StartException">That has failed.</exception>
    public static Task AdoptAsync(string directory, CancellationToken stop) =>
        RunAsync("chown", ["-R", $"{DebianPackage.User}:", "--", directory], stop);

    /// <summary>Starts the service, now and at every boot.</summary>
    /// <inheritdoc cref="AdoptAsync" path="/exception"/>
    public static Task StartAsync(CancellationToken stop) => RunAsync("systemctl", ["enable", "--now", "--quiet", Name], stop);

    private static async Task RunAsync(string program, string[] arguments, CancellationToken stop)
    {
        var line = $"{program} {string.Join(' ', arguments)}";
        try
        {
            using var process = Process.Start(program, arguments);
            await process.WaitForExitAsync(stop);
            if (process.ExitCode != 0) throw new StartException($"{line} failed with exit code {process.ExitCode}");
        }
        catch (System.ComponentModel.Win32Exception error)
        {
            throw new StartException($"cannot run {line}: {error.Message}", error);
        }
    }
}
