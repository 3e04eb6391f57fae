using Gateway.Administration.Operations.Volumes;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Deployment;

/// <summary>Requests a change of a volume's membership.</summary>
internal static class MembershipChange
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(500);

    /// <param name="waits">Whether to wait until the change is complete.</param>
    public static async Task AskAsync(Invocation run, MemberChange change, bool waits)
    {
        await run.SendAsync($"POST volumes/{run.Volume}/members", change);
        if (!waits)
        {
            run.Report(new { Done = true });
            return;
        }

        var volume = await WaitAsync(run, run.Volume, includesCoding: change.Joins.Length > 0);
        run.Report(volume, Describe(volume));
    }

    /// <summary>Waits until members and content are where they should be. Says what a move waits for meanwhile.</summary>
    /// <param name="includesCoding">Also for the coding that is due. A node that leaves does not depend on it.</param>
    public static async Task<VolumeReport> WaitAsync(Invocation run, string name, bool includesCoding)
    {
        var wait = new LayoutWait(includesCoding);
        for (var told = ""; ; await Task.Delay(PollPause, run.Stop))
        {
            var volume = await run.AskAsync<VolumeReport>($"GET volumes/{name}");
            if ((volume.Layout is null || wait.IsOver(volume.Layout)) && volume.Change is null) return volume;

            var waits = volume.Layout is { } layout ? wait.FindObstacle(layout) : "";
            if (waits.Length > 0 && waits != told) await Console.Error.WriteLineAsync(PlainText.Of($"waiting: {waits}"));
            told = waits;
        }
    }

    /// <summary>Describes the result: the members, and where clients mount the volume.</summary>
    internal static string Describe(VolumeReport volume)
    {
        var members = volume.Nodes.Where(node => node.Role != "learner")
            .Select(node => node.Role == "witness" ? $"{node.Id} (witness)" : node.Id);
        var protection = volume.Layout is { } layout ? $", with {LayoutTables.Describe(layout)}" : "";
        var place = MountText.Place(volume) is { } mount ? $"; mounted at {mount}" : "";
        return $"{volume.Name} is on {string.Join(", ", members)}{protection}{place}";
    }
}
