using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Keeps recorded replies for requests that their clients will repeat under another number (ADR 50). Thread-safe.</summary>
internal sealed class RenumberedReplies(IVolumeStore store, ReplyTable replies)
{
    /// <summary>False if it is not certain that later owners will find the reply. The client must not renumber the request yet.</summary>
    /// <param name="head">The first eight bytes of <see cref="RecordedReply.Request"/>.</param>
    public async ValueTask<bool> KeepAsync(byte[] client, ulong head, CancellationToken cancellation)
    {
        // Every volume is asked, and one without a majority must not delay the calls for the others. Only replies of earlier owners are
        // kept, and those are committed before the volume opens. So a call that is still running here needs no mutation.
        using (var rows = store.OpenSnapshot())
        {
            if (!ReplyTable.Has(rows, client, head)) return true;
        }

        var mutation = new KeepMutation(replies, client, head);
        return await store.ExecuteAsync(mutation, cancellation) == StoreOutcome.Ok || mutation.HasNoReply;
    }

    private sealed class KeepMutation(ReplyTable replies, byte[] client, ulong head) : Mutation
    {
        public override bool FreesSpace => true;

        public bool HasNoReply { get; private set; }

        public override void Execute(MutationContext context) => HasNoReply = !replies.KeepForRenumbering(context, client, head);
    }
}
