using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Spectre.Console;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>volume show</c>.</summary>
internal static class VolumeDisplay
{
    public static async Task ShowAsync(Invocation run, string name)
    {
        var status = run.IsJson ? await Reports.GetStatusAsync(run) : await Reports.GetWholeStatusAsync(run);
        var volume = status.Volumes.FirstOrDefault(one => one.Name == name) ?? throw OperationException.NotFound("volume", name);
        var owned = (await Reports.GetOwnedAsync(run, status with { Volumes = [volume] })).FirstOrDefault(one => one.Name == name);
        var directories = run.IsJson ? [] : await LayoutCommands.DescribeDirectoriesAsync(run, owned ?? volume);

        run.Show(new VolumeViews(volume, owned).ForJson, console =>
        {
            StatusTables.Write(console, volume, owned);
            foreach (var line in directories) console.WriteLine(PlainText.Of(line));

            // The layout says what content and journal survive. The drive also needs etcd and a gateway.
            if (status.Machines is { } machines) MachineTables.WriteSummary(console, machines);
        });
    }
}
