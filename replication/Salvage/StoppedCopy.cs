using Gateway.Replication.Disks;
using Gateway.Replication.Journal;
using Gateway.Replication.Nodes;
using Gateway.Replication.Offline;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Salvage;

/// <summary>A copy in the directory of a <see cref="StoppedNode"/>. Every call completes on the caller's thread.</summary>
internal sealed class StoppedCopy : ISurveyedCopy
{
    private readonly string _directory;
    private readonly ReadOnlyDisk _disk;
    private readonly OfflineJournal _journal;
    private readonly ulong _nameHash;
    private OfflineSlices? _slices;

    public StoppedCopy(string node, string directory, Superblock superblock)
    {
        var state = superblock.State!;
        (_directory, _disk, _nameHash) = (directory, new ReadOnlyDisk(directory), superblock.Identity.NameHash);
        var isInLimbo = state.Limbo != LimboReason.None || SuspectMark.IsSet(_disk);
        _journal = new OfflineJournal(_disk, new JournalLogOptions { ReadsAll = isInLimbo, MustExist = true });
        Head = new CopyHead
        {
            Node = node,
            Volume = state.VolumeId,
            Incarnation = superblock.Identity.Incarnation,
            Epoch = state.PromisedEpoch,
            Generation = state.ConfigGeneration,
            IsIncomplete = isInLimbo || _journal.IsDamaged || _journal.LastIndex < state.Base.Index,
            BaseIndex = _journal.BaseIndex,
            Last = new EntryId(_journal.LastIndex, _journal.LastEpoch),
            HasOtherName = _nameHash != NodeDirectory.HashOf(node),
            HasDiverged = DivergedMark.IsSet(_disk),
        };
    }

    public CopyHead Head { get; private set; }

    public void Rename(string node) => Head = Head with { Node = node, HasOtherName = _nameHash != NodeDirectory.HashOf(node) };

    public Task<ReadOnlyMemory<JournalEntry>> ReadEntriesAsync(ulong from, CancellationToken cancellation) =>
        Task.FromResult<ReadOnlyMemory<JournalEntry>>(_journal.Read(from) is { } entry ? new[] { entry } : []);

    public Task<byte[]?> ReadSliceAsync(SliceRef slice, CancellationToken cancellation)
    {
        var bytes = new byte[slice.Length];
        return Task.FromResult(Slices(cancellation).TryRead(slice, 0, bytes) ? bytes : null);
    }

    public Task<Predicate<SliceId>?> ListSlicesAsync(CancellationToken cancellation) =>
        Task.FromResult<Predicate<SliceId>?>(Slices(cancellation) is { IsEmpty: false } slices ? slices.Has : null);

    public Task FenceAsync(VolumeRecord record, CancellationToken cancellation)
    {
        Superblock.Change(_directory, found => found with
        {
            State = found.State! with { PromisedEpoch = record.Epoch, PromisedOwner = 0, ConfigGeneration = record.ConfigGeneration },
        });

        // Its history is the one that goes on now, and the new era keeps the other one away.
        using var disk = new LinuxDisk(_directory);
        DivergedMark.Clear(disk);
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        _disk.Dispose();
        return ValueTask.CompletedTask;
    }

    // A segment that cannot be read shows as missing slices.
    private OfflineSlices Slices(CancellationToken cancellation) => _slices ??= new OfflineSlices(_disk, [], cancellation);
}
