namespace Gateway.Lab;

/// <summary>The program of an earlier commit, built once.</summary>
internal static class ReleasedProgram
{
    private const int NoSuchCommit = 3;

    /// <summary>Returns the command that runs it. The test is ignored in a clone that lacks the commit.</summary>
    public static async Task<string> BuildAsync(string commit)
    {
        using var build = new HostProcess([Path.Combine(LabRun.Repository, "tests/Released/build.sh"), commit]);
        var code = await build.EndAsync(TimeSpan.FromMinutes(10));
        if (code == NoSuchCommit) Assert.Ignore($"The history of this clone does not have commit {commit}.");
        Assert.That(code, Is.Zero, build.Tail);
        return build.Lines.Last(File.Exists);
    }
}
