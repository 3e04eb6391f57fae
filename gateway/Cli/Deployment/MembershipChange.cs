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

        VolumeReport volume;
        while ((volume = await run.AskAsync<VolumeReport>($"GET volumes/{run.Volume}")).Change is not null)
            await Task.Delay(PollPause, run.Stop);
        run.Report(volume, Describe(volume));
    }

    /// <summary>Describes the result: the members, and where clients mount the volume.</summary>
    internal static string Describe(VolumeReport volume)
    {
        var members = volume.Nodes.Where(node => node.Role != "learner")
            .Select(node => node.Role == "witness" ? $"{node.Id} (witness)" : node.Id);
        var place = StatusTables.MountPlace(volume) is { } mount ? $"; mounted at {mount}" : "";
        return $"{volume.Name} is on {string.Join(", ", members)}{place}";
    }
}
