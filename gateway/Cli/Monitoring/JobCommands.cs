using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Jobs;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Monitoring;

/// <summary>The commands under <c>job</c>.</summary>
internal sealed class JobCommands(Verbs verbs)
{
    private readonly Argument<string> _id = Verbs.Argument("ID", "from the first column of the list");
    private readonly Option<bool> _wait = Verbs.Option<bool>("--wait", "wait for its end, and exit with 1 unless it succeeds");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask");

    public Command Job() => new("job", "Follow or cancel restores, changes of permissions, copies and verifications")
    {
        verbs.Make("list", "List the running and the last jobs of a volume", [verbs.Volume, verbs.Json], async run =>
        {
            var jobs = await run.AskAsync<JobList>($"GET volumes/{run.Volume}/jobs");
            var rows = jobs.Items.Select(job => new object?[] { job.Id, job.Kind, job.State, JobText.Progress(job), job.Path });
            run.Print(jobs, "id,kind,state,progress,path", rows);
        }),
        verbs.Make("show", "Show the progress or the result of a job", [_id, _wait, verbs.Volume, verbs.Json], async run =>
        {
            var job = await FindAsync(run);
            if (run.Get(_wait)) job = await new JobWait(run, run.Volume).FollowAsync(job);
            run.HasFailed = run.Get(_wait) && job.State != JobState.Done;
            Print(run, job);
        }),
        verbs.Make("cancel", "Stop a job; what it has changed stays changed", [_id, _yes, verbs.Volume, verbs.Json], CancelAsync),
    };

    private static void Print(Invocation run, JobReport job) => run.Show(job, console =>
    {
        (string, object? Value)[] fields =
        [
            ("job", job.Id), ("kind", job.Kind), ("path", job.Path), ("as of", job.Restore?.At), ("state", job.State),
            ("problem", job.Problem), ("progress", JobText.Progress(job)), ("began", job.Began), ("ended", job.Ended),
            ("not restored", job.Restore?.Absent + job.Restore?.Dropped is > 0 and { } left ? CountText.Format(left, "file") : null),
        ];
        foreach (var line in TextTable.FormatFields([.. fields.Where(one => one.Value is not null)])) console.WriteLine(PlainText.Of(line));
        if (job.Verify is { } report) VerifyTables.Write(console, report);
        if (job.State is JobState.Failed or JobState.Cancelled && JobText.Remains(job.Kind) is { } remains) console.WriteLine(remains);
        if (job.IsActive() || JobText.Undo(job) is not { } undo) return;

        // The console would wrap the command.
        Console.WriteLine($"An undo also takes back later changes there.\nUndo: {run.FormatVolumeCommand(undo)}");
    });

    private Task<JobReport> FindAsync(Invocation run) => run.AskAsync<JobReport>($"GET volumes/{run.Volume}/jobs/{run.Get(_id)}");

    private async Task CancelAsync(Invocation run)
    {
        var job = await FindAsync(run);
        if (job.State == JobState.Running && !run.Get(_yes) && JobText.Remains(job.Kind) is { } remains)
        {
            if (!Consent.IsOnTerminal) throw new SettingException($"{remains} To cancel {JobText.Title(job)}, add --yes");
            if (!Consent.Ask($"{remains} Cancel {JobText.Title(job)}?", run.Input, Console.Error))
                throw new SettingException("the job continues");
        }

        Print(run, await run.AskAsync<JobReport>($"POST volumes/{run.Volume}/jobs/{job.Id}/cancel"));
    }
}
