using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Deployment;

/// <summary>Waits for a new volume.</summary>
internal static class NewVolumeWatch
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
