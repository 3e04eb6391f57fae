using System.Net;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Nfs.Exports;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>Asks on a terminal before <c>up --listen</c> opens an export to a whole network.</summary>
internal static class ListenConsent
{
    /// <summary>A server that a script starts in tmux or a container has a terminal too, and must not wait for ever.</summary>
    private const int PatienceSeconds = 30;

    /// <exception cref="SettingException">The user did not agree.</exception>
    public static async Task RequireAsync(GatewayOptions options, CancellationToken stop)
    {
        if (IPAddress.IsLoopback(options.Listen) || !Consent.IsInForeground) return;

        var command = options.CommandOf("setting set network on --nfs ADDRESS,…");
        var advice = $"To prevent that, start without --listen, and then run: {command}";
        if (NfsExposure.Foretell(await ReadExportsAsync(options, stop), advice) is not [_, ..] lines) return;

        foreach (var line in lines) Console.Error.WriteLine(PlainText.Of(line));
        if (!await Consent.AskOrAssumeAsync("Continue?", TimeSpan.FromSeconds(PatienceSeconds), stop))
            throw new SettingException("nothing was started");
    }

    // A machine of a cluster cannot read the exports before it runs, and its cluster serves the network already.
    private static async Task<IReadOnlyList<ExportOptions>> ReadExportsAsync(GatewayOptions options, CancellationToken stop)
    {
        var data = options.Process.DataDirectory;
        if (new MachineDirectory(data).ReadIdentity() is not null) return [];

        var directory = ClusterControl.DirectoryIn(data);
        try
        {
            using var control = Directory.Exists(directory) ? EmbeddedControlPlane.Open(directory) : null;
            var stored = control is null ? null : await control.ReadAsync(ExportsRecord.Key, stop);
            return stored is null ? options.Exports : SharingRecords.ReadExports(stored);
        }
        catch (Exception error) when (error is ControlPlaneException or UnauthorizedAccessException)
        {
            // The start fails for the same reason, and says what to do.
            return [];
        }
    }
}
