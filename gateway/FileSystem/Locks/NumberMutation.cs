using Gateway.Replication.Store;

namespace Gateway.FileSystem.Locks;

/// <summary>Adds the state number to rows of the client index that were written without one.</summary>
internal sealed class NumberMutation(IReadOnlyList<(byte[] Key, int State)> found) : Mutation
{
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        Span<byte> value = stackalloc byte[ClientLockRows.ValueBytes];
        foreach (var (key, state) in found)
        {
            // The lock may have been deleted meanwhile, with its file.
            if (context.TryGet(key, out var row) && row.IsEmpty) context.Put(key, ClientLockRows.Value(value, state));
        }
    }
}
