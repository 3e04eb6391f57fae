using System.Text;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// Fills new claims from their sources, one at a time. Each step follows from the rows and can be repeated, so the next owner of the
/// volume continues. Thread-safe.
/// </summary>
internal sealed class ClaimCopies(FileTree tree)
{
    private readonly Lock _gate = new();
    private Task<bool> _step = Task.FromResult(true);
    private bool _isStopped;

    /// <summary>Called by the background work.</summary>
    public async Task ResumeAsync()
    {
        while (tree.Claims.Table.ListCopies().Count > 0)
        {
            if (!await StepAsync()) return;
        }
    }

    /// <summary>Takes the next step, or joins the running one. False if the volume is unavailable.</summary>
    public Task<bool> StepAsync()
    {
        lock (_gate)
        {
            if (_isStopped) return Task.FromResult(false);
            return _step.IsCompleted ? _step = Task.Run(RunStepAsync) : _step;
        }
    }

    /// <summary>Call after restores were stopped, which ends a long step. Those who wait for the step get its failure.</summary>
    public Task StopAsync()
    {
        lock (_gate) _isStopped = true;
        return Task.WhenAny(_step);
    }

    // The names that users may give to snapshots have no '@'.
    private static string TemporaryName(Claim claim) => $"clone@{claim.Name}";

    private async Task<bool> RunStepAsync()
    {
        if (tree.Claims.Table.ListCopies() is not [var claim, ..]) return true;

        try
        {
            var next = claim.Stage == ClaimStage.Copying ? await CopyAsync(claim) : await CleanUpAsync(claim);
            await new AdvanceClaimMutation(tree.Mutations.Volume, claim, next).CommitAsync(tree.Mutations);
            return true;
        }
        catch (OperationException error) when (error.Code == ErrorCode.Unavailable)
        {
            return false;
        }
    }

    private async Task<Claim> CopyAsync(Claim claim)
    {
        try
        {
            await (claim.Terms.FromClaim is { } source ? CloneAsync(claim, source) : RestoreAsync(claim, claim.Terms.FromSnapshot!));
            return claim with { Stage = ClaimStage.Copied };
        }
        catch (OperationException error) when (error.Code != ErrorCode.Unavailable)
        {
            return claim with { Stage = ClaimStage.Copied, Failure = new ClaimFailure(error.Code, error.Message) };
        }
    }

    private async Task CloneAsync(Claim claim, string source)
    {
        var name = TemporaryName(claim);
        await ClaimHistory.ChangeSnapshotsAsync(
            tree, () => ClaimHistory.TakeAsync(tree, name, SnapshotKind.Clone), deleted: null, CancellationToken.None);
        var snapshot = tree.History!.Snapshots.Find(Encoding.UTF8.GetBytes(name)) ?? throw OperationException.NotFound("snapshot", name);
        await ClaimHistory.FillAsync(tree, claim.Name, source, snapshot);
    }

    private Task RestoreAsync(Claim claim, string name) => tree.Claims.Table.FindSnapshot(name) is { } snapshot
        ? ClaimHistory.FillAsync(tree, claim.Name, snapshot.Claim, snapshot.Stored)
        : throw OperationException.NotFound("claim snapshot", name);

    // Also without a temporary snapshot: this waits for an interrupted restore, which must not run once the claim is in use.
    private async Task<Claim> CleanUpAsync(Claim claim)
    {
        var status = await tree.History!.Snapshots.DeleteAsync(TemporaryName(claim));
        if (status != FileStatus.NoEntry) ClaimErrors.Require(status);
        return claim with { Stage = ClaimStage.Done };
    }
}
