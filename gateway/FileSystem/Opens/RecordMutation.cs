using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// Changes the opens of a file and writes their rows in one step of the sequencer, so that changes that depend on it become durable after
/// it.
/// </summary>
/// <param name="file">The file of the opens.</param>
/// <param name="change">Runs under the lock of the file; null when the change was already made.</param>
internal sealed class RecordMutation(OpenedFile file, Action<MutationContext>? change = null) : Mutation
{
    /// <summary>Rows of opens are few and small, and without them no file on a full volume could be opened for deletion.</summary>
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        lock (file.Sync)
        {
            change?.Invoke(context);
            file.Record(context);
        }
    }
}
