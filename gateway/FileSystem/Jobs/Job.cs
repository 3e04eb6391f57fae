using System.Runtime.CompilerServices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Jobs;

/// <summary>Long work on a volume that its next owner continues (ADR 60). An instance is for one run by <see cref="JobRunner"/>.</summary>
internal abstract class Job(JobRecord record)
{
    /// <summary>As it was stored when this run began.</summary>
    public JobRecord Record { get; set; } = record;

    /// <summary>Tells a cancellation by a user from the closing of the volume.</summary>
    public bool IsCancelled { get; set; }

    /// <summary>It does not begin on full nodes.</summary>
    public virtual bool NeedsSpace => false;

    /// <summary>Of this run. Any thread reads it.</summary>
    public abstract (long Done, long Total) Progress { get; }

    /// <summary>Is saved as <see cref="JobRecord.Detail"/>. Any thread reads it.</summary>
    public virtual string? Detail => Record.Detail;

    /// <summary>Await it before long work that follows a mutation. That thread has the replies of other clients still to send.</summary>
    public static ConfiguredTaskAwaitable YieldThread() => Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>Stores what the job is to do, in the mutation that adds its record. False refuses it.</summary>
    public abstract bool Begin(MutationContext rows);

    /// <summary>With Unavailable, the job is run again. After any other failure it is not: that would undo later changes.</summary>
    public abstract Task<FileStatus> RunAsync(CancellationToken cancellation);

    /// <summary>Deletes what <see cref="Begin"/> has stored, in the mutation that ends the record.</summary>
    public virtual void End(MutationContext rows)
    {
    }

    /// <summary>Called last, whatever has happened.</summary>
    public virtual Task FinishAsync(FileStatus outcome) => Task.CompletedTask;

    /// <summary>Words a failure for <see cref="JobRecord.Problem"/>.</summary>
    public virtual string Explain(FileStatus failure) => failure switch
    {
        FileStatus.NoSpace => "the nodes are full",
        FileStatus.Stale or FileStatus.NoEntry => "the path, or its earlier version, no longer exists",
        FileStatus.AccessDenied => "its user may no longer change all of the files",
        FileStatus.SharingViolation => "a file is in use",
        _ => $"the volume refused a change ({failure})",
    };
}
