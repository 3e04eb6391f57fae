using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;

namespace Gateway.Cli.Monitoring;

/// <summary>The commands <c>status</c>, <c>verify</c> and <c>heal</c>.</summary>
internal sealed class StatusCommands(Verbs verbs)
{
    private readonly Argument<string?> _path = new("PATH")
    {
        Description = "file or directory, as /PATH or /VOLUME/PATH; everything if omitted",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<bool> _now = Verbs.Option<bool>("--now", "copy the missing data at full speed, and wait until it is done");

    public Command Status() => verbs.Make("status", "Show the state of volumes and nodes, clients and rates", [verbs.Json], async run =>
    {
        var (own, all) = await Reports.GetWholeStatusAsync(run);
        var cluster = ClusterStatus.Of(all.Items, all.Silent);
        run.Show(new WholeStatus(own, cluster), console => StatusTables.Write(console, own, cluster));
    });

    public Command Verify() =>
        verbs.Make("verify", "Read the data on all nodes and check that the copies match", [_path, verbs.Json], async run =>
        {
            var report = await Reports.VerifyAsync(run, run.Parse.GetValue(_path));
            run.Show(report, console => VerifyTables.Write(console, report));
            run.HasFailed = !report.Clean;
        });

    public Command Heal() =>
        verbs.Make("heal", "Show the data that nodes are missing, by file", [_path, _now, verbs.Json], async run =>
        {
            var report = await Reports.HealAsync(run, run.Parse.GetValue(_path), run.Get(_now));
            run.Show(report, console => VolumeTables.Write(console, report));
            run.HasFailed = run.Get(_now) && report.OwedSlices > 0;
        });
}
