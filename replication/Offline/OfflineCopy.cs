using Gateway.Replication.Disks;
using Gateway.Replication.Journal;
using Gateway.Replication.Nodes;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Offline;

/// <summary>A stopped node's copy of one volume, for reading only. Blocks; one thread at a time.</summary>
public sealed class OfflineCopy : IDisposable
{
    private readonly ReadOnlyDisk _disk;
    private readonly List<string> _warnings = [];
    private readonly NodeState? _state;
    private readonly OfflineJournal _journal;
    private readonly OfflineSlices _slices;
    private readonly OfflineContent _content;

    /// <param name="directory">A directory of <see cref="OfflineNode.Copies"/>.</param>
    /// <exception cref="DiskException">The journal cannot be read.</exception>
    public OfflineCopy(string directory, CancellationToken cancellation)
    {
        _disk = new ReadOnlyDisk(directory);
        try
        {
            _state = ReadState();
            var isLimbo = _state is { Limbo: not LimboReason.None };
            if (isLimbo) _warnings.Add("The node was being filled or repaired when it stopped, so it may lack changes that others have.");
            if (_state is { Retired: true }) _warnings.Add("The node had been removed from the volume, and has no later changes.");
            _journal = new OfflineJournal(_disk, new JournalLogOptions { ReadsAll = isLimbo || SuspectMark.IsSet(_disk) });
            _slices = new OfflineSlices(_disk, _warnings, cancellation);
            _content = new OfflineContent(_slices);
        }
        catch
        {
            _disk.Dispose();
            throw;
        }
    }

    /// <summary>What was wrong with the copy, but may have cost nothing.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>False for a witness.</summary>
    public bool HasSlices => !_slices.IsEmpty;

    /// <summary>The last entry that the journal is known to have had.</summary>
    public ulong LastIndex => Math.Max(_journal.LastIndex, _state?.Base.Index ?? 0);

    /// <summary>The journal has damage that is not a torn end, so it may have had entries after <see cref="LastIndex"/>.</summary>
    public bool IsJournalDamaged => _journal.IsDamaged;

    /// <summary>
    /// Fills empty rows from the newest intact checkpoint, then applies the journal up to its end or its first damaged entry. Returns
    /// false if the journal is trimmed and no checkpoint can be read. A wrong hash of the rows is only a warning.
    /// </summary>
    /// <remarks>
    /// A stopped node does not know what was committed (quorum-protocol.md §2.2). Its last entries are applied all the same, as by an
    /// owner that chooses this log: any of them may have been acknowledged, and every prefix of a log gives consistent rows.
    /// </remarks>
    /// <exception cref="InvalidDataException">An entry is of a newer format.</exception>
    public async Task<bool> RebuildAsync(IRowStore rows, CancellationToken cancellation)
    {
        var checkpoints = new OfflineCheckpoints(_journal, _slices, _warnings);
        if (!await checkpoints.TryLoadAsync(rows, cancellation) && _journal.BaseIndex > 0) return false;

        var replay = new RowReplay(rows, new VolumeStoreOptions().StateHashEvery) { AcceptedThrough = ulong.MaxValue };
        while (!cancellation.IsCancellationRequested && _journal.Read(rows.Applied.Index + 1) is { } entry) replay.Stage(entry);
        replay.Publish();
        if (replay.FirstAccepted is { } index)
            _warnings.Add($"The journal has another hash for the rows at entry {index}. {OfflineCheckpoints.MayDiffer}");
        cancellation.ThrowIfCancellationRequested();
        return true;
    }

    /// <summary>Reads content from another node's copy of the volume too. Its journal is not used.</summary>
    /// <exception cref="DiskException">The directory cannot be listed.</exception>
    public void AddSlicesOf(string directory, CancellationToken cancellation) => _content.Add(directory, _warnings, cancellation);

    /// <summary>Reads a range of a slice from the nodes' files or, if it is spilled, from the rows. False if neither has it.</summary>
    public bool TryReadSlice(IRowReader rows, SliceRef slice, int offset, Span<byte> destination) =>
        _content.TryRead(rows, slice, offset, destination);

    public void Dispose()
    {
        _disk.Dispose();
        _content.Dispose();
    }

    private NodeState? ReadState()
    {
        try
        {
            var file = _disk.Open(NodeStateFile.FileName);
            Span<byte> copy = stackalloc byte[NodeStateCodec.Bytes];

            // A save writes the first copy first, so that one is never the older.
            for (var at = 0; at <= NodeStateFile.CopyOffset; at += NodeStateFile.CopyOffset)
            {
                if (file.Read(at, copy) == copy.Length && NodeStateCodec.TryRead(copy, out _, out _, out var state)) return state;
            }

            _warnings.Add("The superblock is damaged. The files do not depend on it.");
        }
        catch (DiskException error)
        {
            _warnings.Add($"The superblock cannot be read ({error.Message}). The files do not depend on it.");
        }

        return null;
    }
}
