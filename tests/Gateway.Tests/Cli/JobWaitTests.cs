using System.Net;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Resources;
using Gateway.Cli;
using Gateway.Cli.Calls;
using Gateway.FileSystem.Jobs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Gateway.Tests.Cli;

/// <summary>A restore whose request is interrupted by a failover. The gateway is a mock, so the order of the answers is fixed.</summary>
[Category("Slow")]
public sealed class JobWaitTests
{
    private static readonly DateTimeOffset Then = DateTimeOffset.UnixEpoch.AddYears(50);

    private static readonly JobReport Running = new(
        7, JobKind.Restore, "/copy", JobState.Running, Then, null, 1, 2, null, null, Then, new(Then, false, false, 2), null, null);

    [TestCase("Cancelled", null, "job 7 (restore /copy) was cancelled")]
    [TestCase("Failed", "the nodes are full", "job 7 (restore /copy) has failed: the nodes are full")]
    [TestCase("Unknown", null, "job 7 (restore /copy) has ended without a result")]
    public async Task A_job_that_does_not_complete_is_explained_with_its_undo(string state, string? problem, string expected)
    {
        var (code, text) = await RestoreAsync([Running], Running with { State = Enum.Parse<JobState>(state), Problem = problem });

        Assert.That(code, Is.EqualTo(ExitCode.Failure));
        Assert.That(text, Does.Contain(expected).And.Contain("nasgate job show 7").And.Contain("Undo: nasgate file remove /copy --recursive"));
    }

    [Test]
    public async Task A_job_is_followed_although_the_first_question_for_it_failed()
    {
        var (code, text) = await RestoreAsync([null, Running], Running with { State = JobState.Done });

        Assert.That(code, Is.Zero, text);
        Assert.That(text, Does.Contain("Restored /tree to /copy"));
    }

    /// <param name="before">The answers to the list of jobs until the request fails. Null stands for an error.</param>
    /// <param name="after">All later answers.</param>
    private static async Task<(int Code, string Text)> RestoreAsync(JobReport?[] before, JobReport after)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var gateway = builder.Build();
        var (asked, seen) = (0, new TaskCompletionSource());
        gateway.Run(async http =>
        {
            JobReport? job = null;
            if (HttpMethods.IsPost(http.Request.Method))
            {
                await seen.Task.WaitAsync(TimeSpan.FromSeconds(60));
            }
            else
            {
                // The command asks again only when it has read the last answer.
                var count = Interlocked.Increment(ref asked);
                job = count <= before.Length ? before[count - 1] : after;
                if (count > before.Length) seen.TrySetResult();
            }

            http.Response.StatusCode = job is null ? 503 : 200;
            await (job is null ? http.Response.WriteAsync("{}") : http.Response.WriteAsJsonAsync(new JobList([job]), ApiJson.Options));
        });
        await gateway.StartAsync();

        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var login = Path.Combine(folder.FullName, "login.json");
            new SavedLogin(gateway.Urls.Single(), null, null).Write(login);
            string[] line = ["restore", "/tree", "--at", "2020-01-01T00:00:00Z", "--to", "/copy", "--yes"];
            using var text = new StringWriter();
            var code = await TestConsole.RunAsync(() => CommandLine.RunAsync(line, name => name == "NASGATE_LOGIN" ? login : null), text, text);
            return (code, text.ToString());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
