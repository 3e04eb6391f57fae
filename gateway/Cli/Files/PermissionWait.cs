using Gateway.Administration.Operations.Grants;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem;

namespace Gateway.Cli.Files;

/// <summary>Follows a change of permissions to its end, also across a failover.</summary>
internal static class PermissionWait
{
    /// <summary>Sets <see cref="Invocation.HasFailed"/> if the job fails.</summary>
    public static async Task<PermissionJobReport> FollowAsync(Invocation run, string volume, PermissionJobReport job)
    {
        if (job.State == PermissionJobState.Running)
            await Console.Error.WriteLineAsync("The change continues if you interrupt this; nasgate job list shows the time left.");
        while (job.State == PermissionJobState.Running)
        {
            await Console.Error.WriteLineAsync(PlainText.Of($"{job.Path}: {PermissionText.Progress(job)}"));
            var all = await JobWait.PollAsync<PermissionJobList>(run, $"GET volumes/{volume}/permissions/jobs");
            job = all.Items.FirstOrDefault(one => one.Id == job.Id)
                ?? throw new OperationException(ErrorCode.Unavailable, "the volume has moved; nasgate job list shows how the change ended");
        }

        run.HasFailed |= job.State == PermissionJobState.Failed;
        return job;
    }

    /// <summary>Also prints the list that the path has now, and what was done.</summary>
    public static async Task ReportAsync(Invocation run, string volume, PermissionJobReport job)
    {
        job = await FollowAsync(run, volume, job);
        var now = await ReadAsync(run, volume, job.Path);
        string[] note =
            now.Type == InodeType.Directory && !job.Recursive ? ["What is in it is unchanged; --recursive changes that too."] : [];
        run.Report(job, [.. PermissionText.Describe(now), .. note, .. PermissionText.Describe(run, volume, job)]);
    }

    /// <summary>Taking a user off a list does nothing if a group or everyone is on it.</summary>
    public static async Task WarnOfRemainingAsync(Invocation run, string volume, string path, IEnumerable<string> removed)
    {
        foreach (var name in removed)
        {
            try
            {
                if (await run.AskAsync<AccessReport>($"GET volumes/{volume}/access?path={path}&user={name}") is { Access: > 0 } report)
                    SharingText.Warn([$"{report.User} still has access: {report.Reason}; --deny takes it away"]);
            }
            catch (OperationException error) when (error.Code == ErrorCode.Invalid)
            {
                // It is a group.
            }
            catch (OperationException error) when (error.Code == ErrorCode.Unavailable)
            {
                SharingText.Warn([$"it is unknown whether {name} still has access: {error.Message}"]);
            }
        }
    }

    public static Task<PermissionReport> ReadAsync(Invocation run, string volume, string path) =>
        run.AskAsync<PermissionReport>($"GET volumes/{volume}/permissions?path={path}");
}
