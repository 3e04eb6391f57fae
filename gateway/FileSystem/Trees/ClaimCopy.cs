using System.Text;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Fills a new claim from its source. Each step follows from the row of the claim, and can be repeated.</summary>
internal sealed class ClaimCopy(FileTree tree, Claim found)
    : Job(new JobRecord(JobKind.Copy, (long)found.Directory, ClaimRows.PathOf(found.Name)))
{
    private static readonly ClaimFailure Cancellation = new(ErrorCode.Conflict, "the copy was cancelled");

    private Claim _claim = found;
    private RestoreRun? _run;

    public override (long Done, long Total) Progress => _run?.Progress ?? default;

    // The names that users may give to snapshots have no '@'.
    private string TemporaryName => $"clone@{_claim.Name}";

    public override bool Begin(MutationContext rows) => ClaimRows.Find(rows, _claim.Name) == _claim;

    public override async Task<FileStatus> RunAsync(CancellationToken cancellation)
    {
        try
        {
            // An attempt whose outcome was unknown may have stored the next stage since it was found.
            _claim = tree.Claims.Table.Find(_claim.Name).Claim!;
            if (_claim.Stage == ClaimStage.Copying)
            {
                var copied = _claim with { Stage = ClaimStage.Copied, Failure = await CopyAsync(cancellation) };
                await new AdvanceClaimMutation(tree.Mutations.Volume, _claim, copied).CommitAsync(tree.Mutations);
                _claim = copied;
            }
        }
        catch (OperationException error) when (error.Code == ErrorCode.Unavailable)
        {
            return FileStatus.Unavailable;
        }

        // Also without a temporary snapshot: this ends a fill that was stopped.
        if (await tree.History!.Snapshots.DeleteAsync(TemporaryName) is not (FileStatus.Ok or FileStatus.NoEntry))
            return FileStatus.Unavailable;

        return _claim.Failure is null ? FileStatus.Ok : _claim.Failure == Cancellation ? FileStatus.Cancelled : FileStatus.InputOutput;
    }

    public override void End(MutationContext rows) => ClaimRows.Put(
        rows, _claim with { Stage = ClaimStage.Done, Failure = _claim.Stage == ClaimStage.Copied ? _claim.Failure : Cancellation });

    public override string Explain(FileStatus failure) => _claim.Failure!.Message;

    private async Task<ClaimFailure?> CopyAsync(CancellationToken cancellation)
    {
        try
        {
            var job = _claim.Terms.FromClaim is { } source ? await PlanCloneAsync(source, cancellation) : Plan(_claim.Terms.FromSnapshot!);
            ClaimErrors.Require(await tree.History!.Restore.FillAsync(job, run => _run = run, cancellation));
            return null;
        }
        catch (OperationException error) when (error.Code != ErrorCode.Unavailable)
        {
            return new ClaimFailure(error.Code, error.Message);
        }
        catch (OperationCanceledException) when (IsCancelled)
        {
            return Cancellation;
        }
    }

    private async Task<RestoreJob> PlanCloneAsync(string source, CancellationToken cancellation)
    {
        var name = TemporaryName;
        await ClaimHistory.ChangeSnapshotsAsync(tree, () => ClaimHistory.TakeAsync(tree, name, SnapshotKind.Clone), null, cancellation);
        var snapshot = tree.History!.Snapshots.Find(Encoding.UTF8.GetBytes(name)) ?? throw OperationException.NotFound("snapshot", name);
        return ClaimHistory.PlanFill(tree, _claim.Name, source, snapshot);
    }

    private RestoreJob Plan(string name) => tree.Claims.Table.FindSnapshot(name) is { } snapshot
        ? ClaimHistory.PlanFill(tree, _claim.Name, snapshot.Claim, snapshot.Stored)
        : throw OperationException.NotFound("claim snapshot", name);
}
