using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>Changes the claims of a volume (ADR 48). Thread-safe.</summary>
/// <remarks>Failures are <see cref="OperationException"/>s. Every call may be repeated after one.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and requests may outlive the tree.")]
internal sealed class TreeClaims(FileTree tree)
{
    /// <summary>Keeps a claim or snapshot from going away between a check and the mutation that depends on it.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    private readonly JobQueue _copies =
        tree.Jobs.AddQueue(JobKind.Copy, rows => ClaimRows.ListCopies(rows) is [var claim, ..] ? new ClaimCopy(tree, claim) : null);

    public ClaimTable Table { get; } = new(tree.Store);

    public ClaimSnapshots Snapshots { get; } = new(tree);

    /// <summary>Completes when the claim is ready. A copy that has failed is removed, so that the next call begins again.</summary>
    /// <param name="patience">Ends the wait. A copy that has begun goes on.</param>
    public async Task AddAsync(string name, QuotaLimits limits, ClaimTerms terms, CancellationToken patience)
    {
        var add = new AddClaimMutation(tree.Mutations.Volume, name, limits, terms);
        await (terms.FromSnapshot is null ? CommitAsync(add) : InTurnAsync(() => CommitAsync(add), patience));
        while (Table.Find(name).Claim is { Stage: not ClaimStage.Done })
        {
            if (!await _copies.ResumeAsync().WaitAsync(patience)) ClaimErrors.Require(FileStatus.Unavailable);
        }

        if (Table.Find(name).Claim is not { Failure: not null } failed) return;

        await CommitAsync(new RemoveClaimMutation(tree.Mutations.Volume, name) { Expected = failed });
        throw ClaimErrors.NotReady(name, failed);
    }

    public Task ResizeAsync(string name, long? sizeBytes, long? filesMax) =>
        CommitAsync(new ResizeClaimMutation(tree.Mutations.Volume, name, sizeBytes, filesMax));

    /// <returns>The path of the archive, if the files were kept.</returns>
    public async Task<string?> RemoveAsync(string name, CancellationToken patience)
    {
        var remove = new RemoveClaimMutation(tree.Mutations.Volume, name);
        try
        {
            await InTurnAsync(() => CommitAsync(remove), patience);
            return remove.Archive;
        }
        finally
        {
            Table.ForgetReady();
        }
    }

    private async Task CommitAsync(ClaimMutation mutation)
    {
        // SMB clients may have cached the listing that changes.
        if (tree.Opens.Count != 0)
            tree.Mutations.Volume.Opens.BreakDirectory(Table.Top is > 0 and var top ? tree.Paths.IdOf(top) : tree.Root);
        await mutation.CommitAsync(tree.Mutations);
    }

    public async Task InTurnAsync(Func<Task> change, CancellationToken patience)
    {
        await _turn.WaitAsync(patience);
        try
        {
            await change();
        }
        finally
        {
            _turn.Release();
        }
    }
}
