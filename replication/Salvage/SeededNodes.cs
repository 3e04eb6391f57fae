using Gateway.Replication.Checksums;
using Gateway.Replication.Journal;
using Gateway.Replication.Nodes;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Salvage;

/// <summary>The journal and the slices of a volume in new directories of stopped nodes. Each write goes to all of them.</summary>
internal sealed class SeededNodes(Guid volume, ulong epoch, LogBase start) : IJournal, ISliceStorage, IDisposable
{
    private readonly List<NodeDirectory> _nodes = [];
    private readonly LogBase _start = start;
    private LogBase _last = start;
    private IJournalListener? _listener;
    private ulong _sequence;

    public ulong Epoch => epoch;

    public bool LeaseValid => true;

    public bool HasEnoughNodes => true;

    public StoreSpace Space => _nodes[0].Disk.Space is var disk ? new(disk.TotalBytes, disk.AvailableBytes, disk.AvailableBytes) : default;

    /// <exception cref="NodeStartException">The directory cannot be used.</exception>
    public VolumeMember Add(Guid cluster, string node, string directory)
    {
        var options = new BackendNodeOptions
        {
            Node = node,
            DataDirectory = Path.Join(directory, NodeVolumes.VolumesDirectory, $"{volume:D}"),
            Cluster = cluster,
            Failed = _ => { },
        };

        // A store that has failed refuses every later call, which ends the restore.
        _nodes.Add(NodeDirectory.Open(options, options.Failed));
        _nodes[^1].Journal.InstallBase(_start);
        return new VolumeMember(node, _nodes[^1].Superblock.Incarnation);
    }

    public void Start(IJournalListener listener, ReadOnlyMemory<byte> record)
    {
        _listener = listener;
        Append(JournalEntryType.EpochStart, record);
    }

    /// <summary>Until this, the nodes count as empty.</summary>
    public void Admit()
    {
        foreach (var node in _nodes)
        {
            node.Superblock.Save(new NodeState
            {
                VolumeId = volume,
                Nonce = 0,
                PromisedEpoch = epoch,
                PromisedOwner = 0,
                ConfigGeneration = epoch,
                Limbo = LimboReason.None,
                ReleasedEpoch = epoch,
                Base = _start,
            });
        }
    }

    public ulong Append(JournalEntryType type, ReadOnlyMemory<byte> payload)
    {
        var entry = JournalChain.Follow(_last.Index, _last.Chain, epoch, type, payload);
        foreach (var node in _nodes)
        {
            node.Journal.Append([entry]);
            node.Journal.Flush();
        }

        _last = new LogBase(entry.Index, entry.Epoch, entry.Chain);
        _listener!.Committed(entry);
        return entry.Index;
    }

    // There is only one checkpoint.
    public void Trim(ulong index) => Invariant.Fail("The journal of a restore is not trimmed.");

    public ValueTask<bool> WaitLeaseAsync(CancellationToken cancellation) => new(true);

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source, byte contentClass, CancellationToken cancellation) =>
        WriteCheckpointSliceAsync(data, cancellation);

    public async ValueTask<SliceWriteResult> WriteCheckpointSliceAsync(ReadOnlyMemory<byte> data, CancellationToken cancellation)
    {
        var slice = new SliceRef(new SliceId(epoch, Interlocked.Increment(ref _sequence)), data.Length, Crc32C.Compute(data.Span));
        var outcomes = await Task.WhenAll(_nodes.Select(node => node.Slices.WriteAsync(volume, slice, data, replaces: false).AsTask()));
        return new SliceWriteResult(OutcomeOf(outcomes), slice);
    }

    public ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation) =>
        new(OutcomeOf([_nodes[0].Slices.Read(slice, offset, destination.Span, [])]));

    public ValueTask<StoreOutcome> VerifySliceAsync(SliceRef slice, CancellationToken cancellation)
    {
        var buffer = new byte[SliceLimits.BytesMax];
        return new(OutcomeOf([.. _nodes.Select(node => node.Slices.Verify(slice.Id, buffer).Outcome)]));
    }

    public void Discard(ReadOnlySpan<SliceId> slices)
    {
        foreach (var node in _nodes) node.Slices.Discard(slices);
    }

    public void Dispose() => _nodes.ForEach(node => node.Dispose());

    private static StoreOutcome OutcomeOf(SliceOutcome[] outcomes) =>
        Array.TrueForAll(outcomes, outcome => outcome == SliceOutcome.Ok) ? StoreOutcome.Ok
        : outcomes.Contains(SliceOutcome.NoSpace) ? StoreOutcome.NoSpace
        : StoreOutcome.Unavailable;
}
