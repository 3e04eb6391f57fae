using Gateway.Admin;
using Gateway.Cli.Calls;

namespace Gateway.Cli;

/// <summary>Asks a gateway about volumes.</summary>
internal static class VolumeQuestions
{
    private static readonly TimeSpan ServedMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits up to 15 seconds until a gateway serves a new volume.</summary>
    /// <returns>The last known status of the volume; null if none is known.</returns>
    public static async Task<VolumeReport?> FollowNewAsync(Invocation run, string volume)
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
                if (found is not null && VolumeTables.IsServed(found)) return found;
                await Task.Delay(Pause, limit.Token);
            }
        }
        catch (StartException)
        {
            // The volume was created. That the gateway has ended since is no failure of this command.
            return null;
        }
        catch (OperationCanceledException) when (!run.Stop.IsCancellationRequested)
        {
            return found;
        }
    }
}
