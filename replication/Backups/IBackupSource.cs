using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>A volume as its backup reads it. Two implementations: the owner's, and the simulator's. Any thread.</summary>
public interface IBackupSource : ISliceSource
{
    ulong Epoch { get; }

    /// <summary>The committed rows.</summary>
    IRowSnapshot OpenSnapshot();

    /// <summary>True once it is known that no other owner had committed anything before the call.</summary>
    ValueTask<bool> ConfirmAsync(CancellationToken cancellation);

    /// <summary>The committed entries behind one index and up to another. They end early where one cannot be read.</summary>
    IAsyncEnumerable<JournalEntry> ReadJournalAsync(ulong after, ulong end, CancellationToken cancellation);

    /// <summary>Writes a checkpoint that uses no slice of an earlier one. Null if that is not possible now.</summary>
    Task<Checkpoint?> WriteCheckpointAsync(CancellationToken cancellation);

    /// <summary>Keeps the slices on the nodes that lose their rows from now on.</summary>
    ISliceHold Hold();
}

/// <summary>Without it, a busy disk image would lose a slice of each goal before that is sent. It may be lost at any time.</summary>
public interface ISliceHold : IDisposable
{
    /// <summary>It keeps nothing any more: space is short, it has too many slices, or it was not used for ten minutes.</summary>
    bool IsLost { get; }

    /// <summary>Lets go of the slices that came since the last call, unless they are still to be sent.</summary>
    /// <param name="findUnsent">Returns null for a slice that is not needed.</param>
    void Narrow(Func<SliceId, SliceRef?> findUnsent);

    /// <summary>The slice is sent.</summary>
    void Release(SliceId slice);
}
