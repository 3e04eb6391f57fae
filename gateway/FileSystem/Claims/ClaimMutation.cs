using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>A change of a claim, together with its directory and its quota.</summary>
internal abstract class ClaimMutation(VolumeContext volume) : TreeMutation(volume, Caller.Root, null)
{
    private OperationException? _refusal;

    /// <exception cref="OperationException">The change was refused, or its outcome is unknown.</exception>
    public async Task CommitAsync(MutationRunner runner)
    {
        ClaimErrors.Require((await runner.RunAsync(this, CancellationToken.None)).Status);
        if (_refusal is not null) throw _refusal;
    }

    protected static Inode Get(MutationContext context, ulong number) =>
        InodeRows.TryGet(context, number, out var inode) ? inode : throw new InvalidDataException("A claim has no directory.");

    protected static QuotaLimits LimitsOf(MutationContext context, Claim claim) =>
        AccountRows.Get(context, AccountId.OfDirectory(claim.Directory)).Limits;

    /// <returns>The reason if the change is refused. Nothing may have been written then.</returns>
    protected abstract OperationException? Apply(MutationContext context);

    protected sealed override ChangeResult Run(MutationContext context)
    {
        _refusal = Apply(context);
        return new ChangeResult { Status = FileStatus.Ok };
    }
}
