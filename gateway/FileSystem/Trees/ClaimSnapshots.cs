using Gateway.FileSystem.Claims;
using Gateway.FileSystem.History;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Trees;

/// <summary>Takes and deletes the snapshots of claims. Failures are <see cref="OperationException"/>s. Thread-safe.</summary>
internal sealed class ClaimSnapshots(FileTree tree)
{
    private ClaimTable Table => tree.Claims.Table;

    /// <summary>Does nothing if the claim has a snapshot of this name.</summary>
    public async Task AddAsync(string name, string claim, CancellationToken patience)
    {
        if (Table.FindSnapshot(name) is null) await ChangeSnapshotsAsync(TakeAsync, deleted: null, patience);
        if (Table.FindSnapshot(name)?.Claim != claim)
            throw OperationException.AlreadyExists("claim snapshot", name, "it belongs to another claim");

        async Task TakeAsync()
        {
            if (Table.FindSnapshot(name) is not null) return;

            var (source, account) = Table.Find(claim);
            if (source?.IsReady() != true) throw ClaimErrors.NotReady(claim, source);
            await ClaimHistory.TakeAsync(tree, ClaimSnapshot.StoredName(name, claim, account.Bytes.Hard), SnapshotKind.Claim);
        }
    }

    public Task RemoveAsync(string name, CancellationToken patience) => ChangeSnapshotsAsync(
        async () =>
        {
            var snapshot = Table.FindSnapshot(name) ?? throw OperationException.NotFound("claim snapshot", name);
            if (Table.ListCopies().Find(one => one.Terms.FromSnapshot == name) is { } copy) throw ClaimErrors.InUse(name, copy);
            ClaimErrors.Require(StoreStatus.Of(await tree.Store.ExecuteAsync(new DeleteSnapshot(snapshot.Stored.Name))));
        },
        () => Table.FindSnapshot(name)?.Stored,
        patience);

    private Task ChangeSnapshotsAsync(Func<Task> change, Func<Snapshot?>? deleted, CancellationToken patience) =>
        ClaimHistory.ChangeSnapshotsAsync(tree, () => tree.Claims.InTurnAsync(change, patience), deleted, patience);
}
