using System.Security.Cryptography;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Printing;

namespace Gateway.Cli.Calls;

/// <summary>Follows one job to its end, also across a failover. It shows the progress on a terminal.</summary>
internal sealed class JobWait(Invocation run, string volume)
{
    /// <summary>In a row. A failover takes seconds.</summary>
    private const int FailuresMax = 60;

    private const string EraseLine = "\r\e[K";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private JobReport? _seen;

    /// <summary>Pauses, and then asks until a gateway answers.</summary>
    public static async Task<T> PollAsync<T>(Invocation run, FormattableString operation)
    {
        for (var failures = 1; ; failures++)
        {
            await Task.Delay(Period, TimeProvider.System, run.Stop);
            try
            {
                return await run.AskAsync<T>(operation);
            }
            catch (Exception error) when (IsInterruption(error) && failures < FailuresMax)
            {
                // The volume is moving.
            }
        }
    }

    /// <summary>Makes a request that is answered when its job has ended.</summary>
    /// <param name="fromRecord">Makes the answer if the request was interrupted. Null if the job has no result.</param>
    public async Task<T> AskAsync<T>(FormattableString operation, object? body, Func<JobReport, T?> fromRecord)
        where T : class
    {
        run.Api.JobTag = RandomNumberGenerator.GetHexString(32);
        try
        {
            return await WatchAsync(run.AskAsync<T>(operation, body));
        }
        catch (Exception error) when (IsInterruption(error) && _seen is { } seen)
        {
            var hint = $"see {run.FormatVolumeCommand($"job show {seen.Id}", volume)}";
            if (error is StartException && run.IsLocal)
                throw new OperationException(ErrorCode.Unavailable, $"{error.Message}. The next owner resumes the job; {hint}");

            var job = await FollowAsync(seen);
            return fromRecord(job)
                ?? throw OperationException.Conflict($"{JobText.Title(job)} {JobText.End(job)}; {hint}{AdviseUndo(job)}");
        }
        finally
        {
            run.Api.JobTag = null;
        }
    }

    public async Task<JobReport> FollowAsync(JobReport job)
    {
        try
        {
            for (var id = job.Id; job.IsActive();)
            {
                Show(job);
                job = (await PollAsync<JobList>(run, $"GET volumes/{volume}/jobs")).Items.FirstOrDefault(one => one.Id == id)
                    ?? throw new OperationException(ErrorCode.NotFound, $"the result of job {id} is no longer kept");
            }

            return job;
        }
        finally
        {
            Erase();
        }
    }

    private static bool IsInterruption(Exception error) => error is StartException or OperationException { Code: ErrorCode.Unavailable };

    // A user without a role may not run "job show", and has no other way to learn it.
    private string AdviseUndo(JobReport job) => JobText.Undo(job) is { } undo
        ? $". An undo also takes back later changes there. Undo: {run.FormatVolumeCommand(undo, volume)}"
        : "";

    private async Task<T> WatchAsync<T>(Task<T> answer)
    {
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(run.Stop);
        var watching = WatchAsync(answered.Token);
        try
        {
            return await answer;
        }
        finally
        {
            // Only the answer counts. An earlier version, for one, has no list of jobs.
            await answered.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Erase();
        }
    }

    private async Task WatchAsync(CancellationToken answered)
    {
        using var timer = new PeriodicTimer(Period);
        while (await timer.WaitForNextTickAsync(answered))
        {
            try
            {
                if ((await run.Api.AskAsync<JobList>($"GET volumes/{volume}/jobs", null, answered)).Items is [var job]) Show(job);
            }
            catch (Exception error) when (IsInterruption(error))
            {
                // The request may still be running, and only a job that was seen can be followed after a failover.
            }
        }
    }

    private void Show(JobReport job)
    {
        (var isFirst, _seen) = (_seen is null, job);
        if (Console.IsErrorRedirected) return;

        if (isFirst) Console.Error.WriteLine($"This is job {job.Id}. It continues if you interrupt this; see nasgate job --help.");
        Console.Error.Write(EraseLine + JobText.Progress(job));
    }

    private void Erase()
    {
        if (_seen is not null && !Console.IsErrorRedirected) Console.Error.Write(EraseLine);
    }
}
