using System.Net;
using Gateway.Cli.Calls;
using Gateway.Cluster;
using Gateway.Machines;
using Gateway.Operations;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>Asks on a terminal before <c>up --listen</c> opens the default export to the network.</summary>
internal static class ListenConsent
{
    /// <summary>A server that a script starts in tmux or a container has a terminal too, and must not wait for ever.</summary>
    private const int PatienceSeconds = 30;

    /// <exception cref="SettingException">The user did not agree.</exception>
    public static async Task RequireAsync(GatewayOptions options, CancellationToken stop)
    {
        if (IPAddress.IsLoopback(options.Listen) || !Consent.IsInForeground || !await HasDefaultExportAsync(options, stop)) return;

        var command = options.CommandOf("setting set network on --nfs ADDRESS,…");
        Console.Error.WriteLine(NfsExposure.OfDefault);
        Console.Error.WriteLine(PlainText.Of($"To prevent that, start without --listen, and then run: {command}"));
        var question = $"Without an answer, Nasgate starts in {PatienceSeconds} seconds. Go on?";
        if (await Consent.AskAsync(question, TimeSpan.FromSeconds(PatienceSeconds), stop) == false)
            throw new SettingException("nothing was started");
    }

    // A machine of a cluster cannot read the exports before it runs, and its cluster serves the network already.
    private static async Task<bool> HasDefaultExportAsync(GatewayOptions options, CancellationToken stop)
    {
        var data = options.Process.DataDirectory;
        if (new MachineDirectory(data).ReadIdentity() is not null) return false;

        var directory = ClusterControl.DirectoryIn(data);
        try
        {
            using var control = Directory.Exists(directory) ? EmbeddedControlPlane.Open(directory) : null;
            var stored = control is null ? null : await control.ReadAsync(ExportsRecord.Key, stop);
            return (stored is null ? options.Exports : SharingRecords.ReadExports(stored)).Any(export => export.IsDefault());
        }
        catch (Exception error) when (error is ControlPlaneException or UnauthorizedAccessException)
        {
            // The start fails for the same reason, and says what to do.
            return false;
        }
    }
}
