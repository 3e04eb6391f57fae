using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Security;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.Grants;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem.Jobs;

public sealed class JobRunnerTests : HistoryFixture
{
    private JobRecord Newest => Tree.Jobs.List()[0];

    [Test]
    public async Task Progress_time_left_and_position_survive_a_failover()
    {
        var first = new HeldJob(new(JobKind.Verify, 5, "/")) { Counts = (25, 100), Position = "here" };
        var running = Tree.Jobs.RunAsync(first);
        await first.Begun.Task;
        Advance(10);
        await Tree.Jobs.SaveAsync();

        await FailOverAsync();
        Advance(600);
        Assert.That((await running, Newest.Done, Newest.EstimateSecondsLeft()), Is.EqualTo((FileStatus.Unavailable, 25L, 30L)));

        var second = new HeldJob(Newest) { Counts = (3, 100) };
        Tree.Jobs.Verifier = _ => second;
        var resuming = Tree.Jobs.ResumeAsync(JobKind.Verify);
        await second.Begun.Task;
        Assert.That((second.Record.Detail, Newest.Done), Is.EqualTo(("here", 25L)));
        second.Counts = (100, 100);
        second.Outcome.SetResult(FileStatus.Ok);
        await resuming;
        await FailOverAsync();
        Assert.That(Tree.Jobs.List() is [{ Id: 1, State: JobState.Done, Done: 100, Ended: not null }]);
    }

    [Test]
    public async Task A_job_does_not_hold_the_thread_that_has_completed_its_mutation()
    {
        using var isCompleting = new ThreadLocal<bool> { Value = true };
        var job = new HeldJob(new(JobKind.Verify, 5, "/")) { Work = () => Assert.That(isCompleting.Value, Is.False) };
        job.Outcome.SetResult(FileStatus.Ok);

        // The store of this fixture completes a mutation on the thread of its caller.
        var running = Tree.Jobs.RunAsync(job);
        isCompleting.Value = false;

        Assert.That(await running, Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task A_cancellation_binds_the_next_owner()
    {
        var file = await InterruptChangeAsync();
        Assert.That(await Tree.Jobs.CancelAsync(Newest), Is.EqualTo(FileStatus.Ok));

        await FailOverAsync();
        await Tree.RunBackgroundRoundAsync();

        using var rows = Store.OpenSnapshot();
        Assert.That((Newest.State, PermissionJob.Find(rows), Tree.Security.Find(file.Number)!.Lists), Is.EqualTo((JobState.Cancelled, (object?)null, (object?)null)));
    }

    [Test]
    public async Task A_job_that_an_earlier_version_has_ended_is_not_run_again()
    {
        var file = await InterruptChangeAsync();
        await Store.ExecuteAsync(new PermissionJobMutation(null));

        await Tree.RunBackgroundRoundAsync();
        Assert.That(Tree.Security.Find(file.Number)!.Lists, Is.Null);
        Assert.That(Newest.State, Is.EqualTo(JobState.Unknown));
        await ChangeAsync();
        Assert.That(Tree.Jobs.List().Select(job => job.State), Is.EqualTo([JobState.Done, JobState.Unknown]));
    }

    [Test]
    public async Task Only_the_last_jobs_of_each_kind_are_kept_and_no_id_returns()
    {
        await ChangeAsync();
        for (var key = 0; key < JobRows.EndedMax + 2; key++)
        {
            var job = new HeldJob(new(JobKind.Verify, key, "/"));
            job.Outcome.SetResult(FileStatus.NoSpace);
            await Tree.Jobs.RunAsync(job);
        }

        Assert.That(Tree.Jobs.List().Select(job => job.Id), Is.EqualTo(Enumerable.Range(4, JobRows.EndedMax).Reverse().Append(1)));
        Assert.That((Newest.State, Newest.Problem), Is.EqualTo((JobState.Failed, "the nodes are full")));
    }

    [Test]
    public async Task The_result_of_a_long_job_outlasts_those_that_ended_before_it()
    {
        var slow = new HeldJob(new(JobKind.Verify, -1, "/"));
        var running = Tree.Jobs.RunAsync(slow);
        await slow.Begun.Task;
        for (var key = 0; key < JobRows.EndedMax; key++) await FinishAsync(new(JobKind.Verify, key, "/"));
        Advance(1);
        slow.Outcome.SetResult(FileStatus.Ok);
        await running;

        await FinishAsync(new(JobKind.Verify, -2, "/"));

        Assert.That(Tree.Jobs.List().Select(job => job.Id), Has.Member(1).And.Exactly(JobRows.EndedMax).Items);
    }

    [Test]
    public async Task A_path_that_is_cut_has_no_undo_because_it_could_name_a_folder_above()
    {
        await FinishAsync(new(JobKind.Verify, 1, string.Concat(Enumerable.Repeat("/dir", 3000))) { Undo = 7 });

        Assert.That((Newest.Undo, Newest.Path[^5..]), Is.EqualTo((0L, "/dir…")));
    }

    private Task<FileStatus> FinishAsync(JobRecord record)
    {
        var job = new HeldJob(record);
        job.Outcome.SetResult(FileStatus.Ok);
        return Tree.Jobs.RunAsync(job);
    }

    private async Task ChangeAsync()
    {
        var job = new PermissionJob(Tree.Root, "/") { IsRecursive = true, Grants = [new(Trustee.User(Bob.Uid), AccessLevel.Write)] };
        await (await Tree.Grants.BeginAsync(job, marksUndo: false, [], default))!.Value.Ended;
    }

    /// <returns>A file that the change has not reached.</returns>
    private async Task<InodeId> InterruptChangeAsync()
    {
        var (file, left) = (await CreateAsync(Tree.Root, "file"), 2);
        Store.Interfere = call => call == StoreCall.Execute && left-- <= 0 ? new StoreInterference(StoreOutcome.Unavailable) : null;
        await ChangeAsync();
        Store.Interfere = null;
        Assert.That(Newest.State, Is.EqualTo(JobState.Running));
        return file;
    }

    private async Task FailOverAsync()
    {
        await CloseTreeAsync();
        await ReopenAsync();
    }

    /// <summary>Runs until the test ends it.</summary>
    private sealed class HeldJob(JobRecord record) : Job(record)
    {
        public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<FileStatus> Outcome { get; } = new();

        public (long Done, long Total) Counts { get; set; }

        public Action? Work { get; init; }

        public string? Position { get; init; }

        public override (long Done, long Total) Progress => Counts;

        public override string? Detail => Position;

        public override bool Begin(MutationContext rows) => true;

        public override Task<FileStatus> RunAsync(CancellationToken cancellation)
        {
            Work?.Invoke();
            Begun.SetResult();
            return Outcome.Task.WaitAsync(cancellation);
        }
    }
}
