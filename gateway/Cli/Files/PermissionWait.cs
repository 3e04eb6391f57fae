using Gateway.Administration.Operations.Grants;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem;

namespace Gateway.Cli.Files;

/// <summary>Follows a change of permissions to its end, also across a failover.</summary>
internal static class PermissionWait
{
    private const int FailuresMax = 60;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Sets <see cref="Invocation.HasFailed"/> if the job fails.</summary>
    public static async Task<PermissionJobReport> FollowAsync(Invocation run, string volume, PermissionJobReport job)
    {
        if (job.State == PermissionJobState.Running)
            await Console.Error.WriteLineAsync("The change goes on if you interrupt this; nasgate permission list shows it.");
        for (var failures = 0; job.State == PermissionJobState.Running;)
        {
            await Console.Error.WriteLineAsync(PlainText.Of($"{job.Path}: {PermissionText.Progress(job)}"));
            await Task.Delay(Period, TimeProvider.System, run.Stop);
            PermissionJobList all;
            try
            {
                all = await run.AskAsync<PermissionJobList>($"GET volumes/{volume}/permissions/jobs");
            }
            catch (Exception error) when (Failure.IsOfCall(error) && ++failures < FailuresMax)
            {
                continue;
            }

            job = all.Items.FirstOrDefault(one => one.Id == job.Id)
                ?? throw new OperationException(
                    ErrorCode.Unavailable, "the volume has moved, and the result is lost", "repeat the command");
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
