using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;
using Gateway.Replication.Slices;

namespace Gateway.Simulation.Slices;

/// <summary>The store's parts without its threads.</summary>
internal sealed class SteppedStore
{
    public static readonly SliceStoreOptions Options =
        new() { SegmentBytes = 64 << 10, ReserveBytes = 0, Files = new(2), UnindexedMax = 2, IndexFileBytes = 512, PackedBytesMax = 0 };

    /// <summary>Two slices of three are packed.</summary>
    public static readonly SliceStoreOptions Mixed = Options with { PackedBytesMax = 6000 };

    private readonly SegmentIndex _index;
    private readonly SliceReader _reader;
    private readonly SliceCompaction _compaction;
    private readonly SliceRelease _release;
    private readonly SliceReclaim _reclaim;

    public SteppedStore(IDisk disk, SliceStoreOptions? options = null)
    {
        options ??= Options;
        _index = new SegmentIndex(disk, options);
        _reader = new SliceReader(Catalog);
        var writer = new SliceWriter(disk, options, Catalog, _index);
        new SliceRecovery(disk, options, Catalog, writer).Run(_index);
        _reclaim = new SliceReclaim(disk, Catalog);
        _compaction = new SliceCompaction(new CompactionChoice(options, Catalog), Catalog, writer, _reader, _reclaim);
        _release = new SliceRelease(Catalog, _reclaim, bytesMin: 1);
        Loop = new SliceCommitLoop(Catalog, writer, _compaction, _release, _reclaim);
    }

    public SliceCatalog Catalog { get; } = new();

    public SliceCommitLoop Loop { get; }

    public static SliceId Id(ulong sequence) => new(2, sequence);

    public static int LengthOf(ulong sequence) => 1 + (int)(sequence * 1237 % 9000);

    public void Write(ulong[] sequences)
    {
        var group = sequences.Select(i => new SliceWrite(default, Ref(i), Content(i), false)).ToList();
        Loop.Commit(group);
        Assert.That(group.Select(w => w.Outcome), Is.All.EqualTo(SliceOutcome.Ok));
    }

    public void Write(int first, int count)
    {
        for (var i = first; i < first + count; i++) Write([(ulong)i]);
    }

    public void Discard(IEnumerable<int> sequences)
    {
        Loop.Discard([.. sequences.Select(i => Id((ulong)i))]);
        Loop.Commit([]);
    }

    public void WriteIndex()
    {
        while (_index.Step()) { }
    }

    public SliceId Scrub(SliceId from, long bytesMax, List<SliceId> damaged) =>
        new SliceScrub(Catalog, _reader).Run(from, bytesMax, int.MaxValue, damaged, out _);

    public void Repair(ulong sequence)
    {
        Catalog.MarkDamaged(Id(sequence), Catalog.Find(Id(sequence)));
        var write = new SliceWrite(default, Ref(sequence), Content(sequence), true);
        Loop.Commit([write]);
        Assert.That(write.Outcome, Is.EqualTo(SliceOutcome.Ok));
        Assert.That(Reads(sequence), Is.EqualTo(SliceOutcome.Ok));
    }

    public SliceOutcome Reads(ulong sequence) =>
        _reader.Read(Ref(sequence), 0, new byte[Content(sequence).Length], []);

    public void KeepHouse()
    {
        Loop.KeepHouse();
        Reclaim();
    }

    public void Release()
    {
        _release.Run();
        Reclaim();
    }

    public long MoveOneSlice() => _compaction.Move(1);

    public void Compact()
    {
        while (_compaction.Move(long.MaxValue) > 0) { }

        DeleteDead();
    }

    public void DeleteDead()
    {
        while (!_compaction.DeleteDead([], TimeSpan.MaxValue)) Reclaim();
        Reclaim();
    }

    private void Reclaim()
    {
        while (_reclaim.Step()) { }
    }

    private static byte[] Content(ulong sequence)
    {
        var bytes = new byte[LengthOf(sequence)];
        new Random((int)sequence).NextBytes(bytes);
        return bytes;
    }

    private static SliceRef Ref(ulong sequence)
    {
        var content = Content(sequence);
        return new SliceRef(Id(sequence), content.Length, Crc32C.Compute(content));
    }
}
