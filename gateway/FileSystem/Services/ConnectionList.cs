using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Services;

/// <summary>
/// The connections of clients to the owner of the volume, as rows. The next owner uses them to notify those clients that their connections
/// are gone. A connection is an opaque name of fixed length here. Thread-safe.
/// </summary>
public sealed class ConnectionList
{
    public const int NameBytes = 36;

    /// <summary>How many connections one address may have. The caller enforces this limit.</summary>
    public const int ConnectionsMax = 4096;

    /// <summary>How many connections one change may add and remove in total.</summary>
    public const int ChangesMax = 512;

    private const byte Version = 1;

    private readonly IVolumeStore _store;

    internal ConnectionList(IVolumeStore store) => _store = store;

    public IReadOnlyList<byte[]> List()
    {
        var names = new List<byte[]>();
        using var rows = _store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.ConnectionPrefix]); more; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ConnectionPrefix)) break;
            if (cursor.Key.Length == 1 + NameBytes) names.Add(cursor.Key[1..].ToArray());
        }

        return names;
    }

    /// <summary>Adds and removes connections in one change.</summary>
    /// <exception cref="ArgumentException">There are more than <see cref="ChangesMax"/>, or a name has the wrong length.</exception>
    public async ValueTask<FileStatus> ChangeAsync(
        IReadOnlyList<byte[]> added, IReadOnlyList<byte[]> removed, CancellationToken cancellation = default)
    {
        if (added.Count + removed.Count > ChangesMax || added.Concat(removed).Any(name => name.Length != NameBytes))
            throw new ArgumentException("Too many connections for one change, or a name of the wrong length.", nameof(added));

        var outcome = await _store.ExecuteAsync(new ConnectionMutation(added, removed), cancellation);
        return StoreStatus.Of(outcome);
    }

    private sealed class ConnectionMutation(IReadOnlyList<byte[]> added, IReadOnlyList<byte[]> removed) : Mutation
    {
        public override bool FreesSpace => added.Count == 0;

        public override void Execute(MutationContext context)
        {
            foreach (var name in removed) context.Delete([RowKeys.ConnectionPrefix, .. name]);
            foreach (var name in added) context.Put([RowKeys.ConnectionPrefix, .. name], [Version]);
        }
    }
}
