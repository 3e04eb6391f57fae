using System.Globalization;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Resources;
using Gateway.FileSystem.Jobs;
using Gateway.Settings;

namespace Gateway.Cli.Printing;

/// <summary>Prints jobs.</summary>
internal static class JobText
{
    public static string Title(JobReport job) => $"job {job.Id} ({ApiJson.NameOf(job.Kind)} {job.Path})";

    public static string Progress(JobReport job)
    {
        var total = job.Kind == JobKind.Verify ? StatusTables.Size(job.Total) : CountText.Format(job.Total, "item");
        if (job.State == JobState.Done) return total;
        if (job.Total == 0) return job.IsActive() ? "preparing" : "none";

        var part = string.Create(CultureInfo.InvariantCulture, $"{job.Done * 100 / job.Total}% of {total}");
        return job.SecondsLeft is { } seconds ? $"{part}, about {DurationText.Format(Round(seconds))} left"
            : job.IsActive() && job.Done == job.Total ? $"{part}, finishing"
            : part;
    }

    /// <summary>Follows the <see cref="Title"/> of a job that has no result.</summary>
    public static string End(JobReport job) => job switch
    {
        { State: JobState.Cancelled } => "was cancelled",
        { Problem: { } problem } => $"has failed: {PlainText.Of(problem)}",
        _ => "has ended without a result",
    };

    /// <summary>What a job leaves behind if it stops early. Null if it changes nothing.</summary>
    public static string? Remains(JobKind kind) => kind switch
    {
        JobKind.Restore => "A restore that stops early can leave files missing and folders closed, until you repeat or undo it. "
            + "Undo a copy before you repeat it.",
        JobKind.Permissions => "A change that stops early leaves some files with their old permissions, until you repeat or undo it.",
        JobKind.Copy => "A claim whose copy stops early cannot be used. Kubernetes then asks for it again, unless it is deleted there.",
        _ => null,
    };

    /// <summary>The arguments of the command that undoes a restore.</summary>
    public static string UndoRestore(string path, DateTimeOffset undo, bool replaces, bool keepsPermissions) => replaces
        ? $"restore {At(path, undo)}{(keepsPermissions ? " --keep-permissions" : "")}"
        : $"file remove {ShellWord.Quote(path)} --recursive";

    /// <summary>The same for any job; null if there is none.</summary>
    public static string? Undo(JobReport job) => job.Undo is not { } undo ? null
        : job.Restore is { } restore ? UndoRestore(job.Path, undo, restore.Replaces, restore.KeepsPermissions)
        : $"permission restore {At(job.Path, undo)}{Only(job.UndoOnly)} --recursive";

    public static string Only(IReadOnlyList<string>? names) => names is null ? "" : $" --only {ShellWord.Quote(string.Join(',', names))}";

    private static string At(string path, DateTimeOffset time) =>
        $"{ShellWord.Quote(path)} --at {PointInTimeText.Format(time.ToUnixTimeSeconds())}";

    private static TimeSpan Round(long seconds) => seconds < 90 ? TimeSpan.FromSeconds(seconds)
        : seconds < 5400 ? TimeSpan.FromMinutes(Math.Round(seconds / 60.0))
        : TimeSpan.FromHours(Math.Round(seconds / 3600.0));
}
