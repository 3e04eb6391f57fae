using Gateway.Admin;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Operations;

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

        var volume = await WaitAsync(run, run.Volume);
        run.Report(volume, Describe(volume));
    }

    /// <summary>Waits until members and content are where they should be. Says what a move waits for meanwhile.</summary>
    public static async Task<VolumeReport> WaitAsync(Invocation run, string name)
    {
        for (var told = ""; ; await Task.Delay(PollPause, run.Stop))
        {
            var volume = await run.AskAsync<VolumeReport>($"GET volumes/{name}");
            if (volume.Change is null && (volume.Layout is null || IsSettled(volume.Layout))) return volume;

            var waits = volume.Layout is { } layout ? layout.Work?.Waits ?? FindStuckVote(layout) : "";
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

    private static bool IsSettled(LayoutReport layout) => layout is { IsCurrent: true, Work: null or { Reason: "balance" or "tidy" } }
        && layout.Nodes.All(node => node.State == "active" || node is { State: "draining", Trays: 0 } && (!node.Votes || !HasSpare(layout)))
        && layout.Nodes.Count(node => node.Votes) <= layout.Voters
        && (layout.Nodes.Count(node => node.Votes) == layout.Voters || !HasSpare(layout));

    private static bool HasSpare(LayoutReport layout) => layout.Nodes.Any(node => node is { State: "active", Votes: false });

    private static string FindStuckVote(LayoutReport layout) =>
        !HasSpare(layout) && layout.Nodes.FirstOrDefault(node => node is { State: "lost", Votes: true }) is { } lost
            ? $"no node can take the vote of {lost.Id}: add one"
            : "";
}
