using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Volumes;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.Hosting;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>volume add</c>.</summary>
internal sealed class VolumeAddCommand(Verbs verbs, CommonSettings common, Func<string, string?> environment)
{
    private static readonly TimeSpan ServedMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Argument<string> _volume = Verbs.Argument("NAME", "the volume's name");

    private readonly Option<string> _protect = LayoutCommands.ProtectOption();
    private readonly Option<bool> _force =
        new("--force") { Description = "create it even if the control plane has lost the nodes' volumes" };

    public Command Add() => verbs.Make(
        "add", "Create a volume; it gets an export if all exports are still the defaults, and likewise a share",
        [_volume, common.Owner.Option, _protect, _force, verbs.Json], AddAsync);

    private async Task AddAsync(Invocation run)
    {
        var volume = run.Get(_volume);
        var owner = common.ReadOwner(run.Parse, common.OpenSources(run.Parse, environment), environment);
        await run.SendAsync($"POST volumes", new NewVolume(volume, owner, run.Get(_force)));
        if (!run.IsJson) Console.Out.WriteLine($"Created volume {volume}. {ReadyNote.WritersOf(owner, TeamGroup.Gid)} may write there.");
        var report = await FollowNewAsync(run, volume);
        if (run.Get(_protect) is { } protection) await ProtectAsync(run, volume, protection);
        var access = run.IsJson || report is null ? [] : await VolumeAccess.DescribeAsync(run, volume);
        run.Report(
            new { Name = volume, Owner = owner, Status = report }, [.. VolumeTables.PlaceOf(report), .. access.Select(line => line.Text)]);
    }

    private static async Task ProtectAsync(Invocation run, string volume, string protection)
    {
        try
        {
            var change = new LayoutChange { Spreads = true, Protection = protection, JoinsOthers = true };
            await run.SendAsync($"POST volumes/{volume}/layout", change);
        }
        catch (OperationException error)
        {
            throw new OperationException(
                error.Code, $"volume {volume} was created, but keeps a copy on each of its nodes: {error.Message}. "
                + $"Later: {run.FormatCommand($"volume set {volume} --protect {protection}")}");
        }
    }

    /// <summary>Waits up to 15 seconds until a gateway serves a new volume.</summary>
    /// <returns>The last known status of the volume; null if none is known.</returns>
    private static async Task<VolumeReport?> FollowNewAsync(Invocation run, string volume)
    {
        VolumeReport? found = null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(run.Stop);
        limit.CancelAfter(ServedMax);
        try
        {
            while (true)
            {
                var status = await run.Api.AskAsync<StatusReport>($"GET status", null, limit.Token);
                found = status.Volumes.FirstOrDefault(one => one.Name == volume);
                if (found is not null && VolumeTables.IsServed(found))
                {
                    var owned = found.Role == "owner" ? [found] : await Reports.GetOwnedAsync(run, status);
                    return found with { HasPortmap = owned.FirstOrDefault(one => one.Name == volume)?.HasPortmap };
                }

                await Task.Delay(Pause, limit.Token);
            }
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            // The volume was created. So this command has succeeded, even if the gateway has stopped since.
            return null;
        }
        catch (OperationCanceledException) when (!run.Stop.IsCancellationRequested)
        {
            return found;
        }
    }
}
