using Gateway.MemoryStores;
using Gateway.Replication.Checksums;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.Layers;

namespace Gateway.Simulation.Backups;

/// <summary>
/// A volume under one owner: real rows, entries and checkpoints. A file is a row with one slice. The nodes free a slice as soon as it has
/// neither a row nor a hold.
/// </summary>
internal sealed class SimulatedVolume(VolumeFacts facts, Random random) : IDisposable
{
    private const byte FileKind = (byte)'f';
    private const int CheckpointSliceBytes = 700;

    private readonly List<JournalEntry> _journal = [];
    private readonly RowBatchWriter _batch = new();
    private readonly List<SliceId> _freed = [];

    /// <summary>Like two open trays, they make slices commit out of the order of their ids.</summary>
    private readonly ulong[] _trays = [0, 1000];

    private ulong _sliceEpoch = 1;
    private uint _moment = 1;
    private ulong _trimmed;

    public MemoryRowStore Rows { get; } = new();

    public ulong Epoch { get; private init; } = 1;

    public List<SimulatedHold> Holds { get; } = [];

    /// <summary>Another owner has taken over.</summary>
    public bool IsDeposed { get; set; }

    public bool HasHistory { get; set; }

    public static List<SliceRef> ReadFiles(IRowReader rows)
    {
        var files = new List<SliceRef>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([FileKind]); more; more = cursor.MoveNext()) files.Add(SliceRef.Read(cursor.Value));
        return files;
    }

    /// <summary>All slices that have a row, each with the moment in which its last file went, or 0.</summary>
    public static List<(SliceRef Slice, uint Death)> ReadSlices(IRowReader rows)
    {
        var slices = new List<(SliceRef, uint)>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(SystemRows.LiveSlicePrefix); more && SystemRows.TryReadLiveSlice(cursor.Key, cursor.Value, out var slice); more = cursor.MoveNext())
            slices.Add((slice, SystemRows.TryReadDeath(cursor.Value, out var death) ? death : 0));
        return slices;
    }

    /// <summary>The volume under its next owner.</summary>
    /// <param name="lostEntries">Unless 0, a forced recovery: the same indexes and ids of slices are used again.</param>
    public SimulatedVolume Copy(ulong epoch, int lostEntries)
    {
        var copy = new SimulatedVolume(facts, random) { Epoch = epoch, HasHistory = HasHistory, _moment = _moment + 1, _sliceEpoch = _sliceEpoch };
        foreach (var entry in _journal.SkipLast(lostEntries)) copy.Apply(entry);
        copy._trimmed = Math.Min(_trimmed, copy.Rows.Applied.Index);
        if (lostEntries == 0) copy._sliceEpoch++;
        else copy.ReuseIds();
        copy.Append(JournalEntryType.EpochStart, [1]);
        return copy;
    }

    public void Write(int file, int bytes, bool isZeros = false)
    {
        var (content, value) = (new byte[bytes], new byte[SliceRef.Bytes]);
        if (!isZeros) random.NextBytes(content);
        var slice = Store(content);
        slice.Write(value);
        Release(file);
        PutSlice(slice, 0);
        _batch.Put(KeyOf(file), value);
        Commit();
    }

    public void Delete(int file)
    {
        Release(file);
        _batch.Delete(KeyOf(file));
        Commit();
    }

    /// <summary>Work of the store that no user would miss.</summary>
    public void Scrub()
    {
        _batch.Put(StoreKeys.ScrubRound, BitConverter.GetBytes(random.Next()));
        Commit();
    }

    public void AddSnapshot()
    {
        using var rows = Rows.OpenSnapshot();
        var name = $"s{facts.Snapshots.Count}";
        facts.Snapshots[name] = ReadFiles(rows);
        _batch.Put(Snapshot.KeyOf(name), new Snapshot(name, _moment++, 0, 0, 0, new SliceId(++_sliceEpoch, 0)).ToValue());
        Commit();
    }

    public void DeleteSnapshot()
    {
        using var rows = Rows.OpenSnapshot();
        if (Snapshot.ReadAll(rows) is not [var oldest, ..]) return;
        _batch.Delete(Snapshot.KeyOf(oldest.Name));
        Commit();
    }

    /// <summary>Begins a moment, and frees what only the history before the last few moments needs.</summary>
    public void ExpireHistory()
    {
        _moment++;
        using var rows = Rows.OpenSnapshot();
        foreach (var (slice, _) in ReadSlices(rows).Where(one => one.Death != 0 && one.Death + 3 < _moment && !IsInSnapshot(rows, one.Slice))) DeleteSlice(slice);
        Commit();
    }

    /// <summary>Writes the slices of a checkpoint, which has no row until <see cref="Record"/>.</summary>
    public Checkpoint WriteCheckpoint()
    {
        using var rows = Rows.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        var (slices, part) = (new List<SliceRef>(), new CheckpointSlice(4 * CheckpointSliceBytes));
        for (var more = cursor.Seek(default); more;)
        {
            for (part.Clear(); more && part.Length < CheckpointSliceBytes && part.TryAdd(cursor.Key, cursor.Value);) more = cursor.MoveNext();
            slices.Add(Store(part.Finish().ToArray()));
        }

        return new Checkpoint(rows.Position, rows.Count, rows.SetHash, 0, [new CheckpointLayer(slices, rows.Count)]);
    }

    /// <summary>Two checkpoints stay.</summary>
    public void Record(Checkpoint manifest, bool trims)
    {
        using var rows = Rows.OpenSnapshot();
        var earlier = Checkpoint.ReadAll(rows);
        if (earlier.Exists(one => one.Position.Index >= manifest.Position.Index)) return;
        foreach (var slice in manifest.AllSlices) PutSlice(slice, 0);
        _batch.Put(SystemRows.CheckpointKey(manifest.Position.Index), manifest.ToPayload());
        foreach (var gone in earlier.SkipLast(1))
        {
            foreach (var slice in gone.AllSlices) DeleteSlice(slice);
            _batch.Delete(SystemRows.CheckpointKey(gone.Position.Index));
        }

        Commit();
        Append(JournalEntryType.Checkpoint, manifest.ToPayload());
        if (trims && earlier is [.., var previous]) _trimmed = previous.Position.Index;
    }

    /// <summary>Null if it is trimmed, or not written yet.</summary>
    public JournalEntry? FindEntry(ulong index) => index > _trimmed && index <= (ulong)_journal.Count ? _journal[(int)index - 1] : null;

    public bool IsStored(SliceRef slice)
    {
        using var rows = Rows.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(rows, slice.Id, out var found) ? found == slice : Holds.Exists(hold => hold.Keeps(slice.Id));
    }

    public void Dispose() => Rows.Dispose();

    private static byte[] KeyOf(int file) => [FileKind, (byte)(file / 256), (byte)(file % 256)];

    private static byte[] KeyOf(SliceId slice)
    {
        var key = new byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(slice, key);
        return key;
    }

    private bool IsInSnapshot(IRowReader rows, SliceRef slice) => Snapshot.ReadAll(rows).Exists(snapshot => facts.Snapshots[snapshot.Name].Contains(slice));

    private void ReuseIds()
    {
        using var rows = Rows.OpenSnapshot();
        var used = ReadSlices(rows).Select(one => one.Slice.Id).Where(id => id.Epoch == _sliceEpoch).ToList();
        foreach (var id in used) _trays[id.Sequence / 1000 % 2] = id.Sequence;
    }

    private SliceRef Store(byte[] content)
    {
        var tray = random.Next(_trays.Length);
        if (++_trays[tray] % 1000 == 0) _trays[tray] += 1000;
        var slice = new SliceRef(new SliceId(_sliceEpoch, _trays[tray]), content.Length, Crc32C.Compute(content));
        facts.Content[slice] = content;
        return slice;
    }

    private void Release(int file)
    {
        using var rows = Rows.OpenSnapshot();
        if (!rows.TryGet(KeyOf(file), out var value)) return;
        var slice = SliceRef.Read(value);
        if (HasHistory || IsInSnapshot(rows, slice)) PutSlice(slice, _moment);
        else DeleteSlice(slice);
    }

    private void PutSlice(SliceRef slice, uint death)
    {
        var value = new byte[SystemRows.DeadSliceBytes];
        SystemRows.WriteDeadSliceValue(slice, death, value);
        _batch.Put(KeyOf(slice.Id), death == 0 ? value.AsSpan(0, SystemRows.LiveSliceBytes) : value);
    }

    private void DeleteSlice(SliceRef slice)
    {
        _batch.Delete(KeyOf(slice.Id));
        _freed.Add(slice.Id);
    }

    private void Commit()
    {
        var head = new byte[TransactionRecord.HeadBytes];
        TransactionRecord.WriteHead(head, _journal.Count, 0, hasHistory: false);
        Append(JournalEntryType.Transaction, [.. head, .. _batch.Written]);
        foreach (var hold in Holds) _freed.ForEach(hold.Add);
        _batch.Clear();
        _freed.Clear();
    }

    private void Append(JournalEntryType type, byte[] payload) => Apply(JournalChain.Follow(Rows.Applied.Index, Rows.Applied.Chain, Epoch, type, payload));

    private void Apply(JournalEntry entry)
    {
        _journal.Add(entry);
        var changes = entry.Type == JournalEntryType.Transaction ? TransactionRecord.ReadRows(entry.Payload.Span) : new RowBatchReader(default);
        Rows.Apply(changes, new AppliedPosition(entry.Index, entry.Epoch, entry.Chain));
        facts.Rows[Rows.Applied] = new RowSum(Rows.Count, Rows.SetHash);
    }
}
