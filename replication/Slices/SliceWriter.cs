using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>
/// Writes groups of slices to the open segment, one flush per group; seals full segments. Owned by the commit thread.
/// </summary>
/// <remarks>
/// Segments are allocated, not zero-filled: a slice of a megabyte gains nothing from written extents, and zeros would
/// double the bytes that reach the disk. A full disk shows when a segment is allocated, never inside one. What a sealed one
/// did not need goes back to the disk, so that slices of any length fill it.
/// </remarks>
internal sealed class SliceWriter(IDisk disk, SliceStoreOptions options, SliceCatalog catalog, SegmentIndex index)
{
    private readonly byte[] _header = new byte[SliceRecord.HeaderBytes];
    private readonly byte[] _packed = new byte[SliceRecord.PackedHeaderBytes + SliceLimits.BlockBytes];
    private readonly uint[] _crcs = new uint[SliceLimits.BytesMax / SliceLimits.BlockBytes];
    private readonly List<SliceSegment> _touched = [];
    private SliceSegment? _active;
    private uint _nextSequence = 1;
    private bool _isGuarded;

    /// <summary>Takes over the open segment found at start.</summary>
    public void Resume(SliceSegment? open, uint nextSequence)
    {
        if (open is not null) Hold(open);
        (_active, _nextSequence) = (open, nextSequence);
    }

    /// <summary>Deleted segments stay open until their space is given back. So only this many may wait for that.</summary>
    public int ClosingMax => Math.Max(2, options.Files.FilesMax / 8);

    /// <summary>Space that slices may still use, in whole new segments and in the open one.</summary>
    public SliceSpace FreeSpace
    {
        get
        {
            var free = disk.Space.AvailableBytes - options.ReserveBytes;
            var (least, ending) = (options.SegmentBytesIn(0), 3 * SliceFormat.BlockBytes);
            var open = _active is { IsSealed: false } active ? active.Bytes - active.End - active.FooterBytes - ending : 0;
            return new SliceSpace(free < 0 ? free : free / least * least, Math.Max(0, open));
        }
    }

    /// <summary>Puts one slice where the next flush makes it durable. NoSpace and Failed leave everything as it was.</summary>
    /// <param name="knownCrcs">The checksums of all blocks, or empty.</param>
    /// <param name="mayUseReserve">Compaction and repair: they give space back, or save data.</param>
    public SliceOutcome Place(
        Guid volume, SliceRef slice, ReadOnlySpan<byte> data, ReadOnlySpan<uint> knownCrcs, bool mayUseReserve, out SlicePlace place)
    {
        place = default;
        var blocks = SliceRecord.BlocksOf(data.Length);
        if (knownCrcs.IsEmpty) SliceRecord.ComputeBlockCrcs(data, _crcs);
        else knownCrcs.CopyTo(_crcs);
        Invariant.Holds(
            Crc32CSum.JoinBlocks(_crcs.AsSpan(0, blocks), SliceLimits.BlockBytes, data.Length) == slice.Crc32C,
            "A slice that arrives at the disk matches its checksum.");

        if (MakeRoom(SliceRecord.BytesOf(data.Length), mayUseReserve) is not SliceOutcome.Ok and var refusal) return refusal;

        var active = _active!;
        var record = new SliceRecord
        {
            Kind = SliceRecordKind.Slice,
            Segment = active.Sequence,
            Offset = active.NextOffset(isPacked: data.Length <= options.PackedBytesMax && TryGuard()),
            DurableEnd = active.DurableEnd,
            Volume = volume,
            Slice = slice,
            Count = blocks,
        };
        WriteSlice(active.File, record, data);
        place = new SlicePlace(active.Sequence, record.Offset, data.Length, SliceState.Live);
        Advance(active, record);
        return SliceOutcome.Ok;
    }

    /// <summary>Records discards; they are durable after the next flush. False when there is no space even in the reserve.</summary>
    public bool PlaceDiscards(ReadOnlySpan<SliceId> ids)
    {
        while (!ids.IsEmpty)
        {
            if (MakeRoom(SliceRecord.HeaderBytes, mayUseReserve: true) != SliceOutcome.Ok) return false;

            var count = Math.Min(ids.Length, SliceRecord.DiscardsMax);
            Advance(_active!, WriteDiscards(_active!, ids[..count]));
            ids = ids[count..];
        }

        return true;
    }

    /// <summary>One flush, or two when a segment was sealed in the group; that one was flushed before its footer was written.</summary>
    public void Flush()
    {
        foreach (var segment in _touched)
        {
            segment.File.Sync();
            segment.DurableEnd = segment.End;
            if (segment.IsSealed) MakeFinal(segment);
        }

        _touched.Clear();
    }

    /// <summary>Hands a segment whose footer is on the medium to compaction and to the index.</summary>
    public void MakeFinal(SliceSegment segment)
    {
        segment.MakeFinal();
        catalog.NoteChange(segment);
        index.NoteFinal(segment);
    }

    /// <summary>Lists the records at the end of the segment, so that the next start need not read it.</summary>
    public void Seal(SliceSegment segment)
    {
        // A start trusts the footer without reading the records, so they must be durable first.
        if (segment.DurableEnd < segment.End)
        {
            segment.File.Sync();
            segment.DurableEnd = segment.End;
        }

        // One that an older version filled may have no space.
        segment.HasEndMark = segment.HasSpaceForEnd();
        if (segment.HasEndMark) segment.End = WriteDiscards(segment, [SliceFormat.EndMark]).End;
        var footer = new byte[segment.FooterBytes];
        for (var i = 0; i < segment.Records.Count; i++)
        {
            var (offset, id, length) = segment.Records[i];
            var entry = footer.AsSpan(i * SliceFormat.FooterEntryBytes);
            BinaryPrimitives.WriteUInt64LittleEndian(entry, id.Epoch);
            BinaryPrimitives.WriteUInt64LittleEndian(entry[8..], id.Sequence);
            BinaryPrimitives.WriteInt64LittleEndian(entry[16..], offset);
            BinaryPrimitives.WriteInt32LittleEndian(entry[24..], length);
            var place = length == 0 ? default : catalog.Find(id);
            var isDamaged = place.State == SliceState.Damaged && place.Segment == segment.Sequence && place.Offset == offset;
            BinaryPrimitives.WriteInt32LittleEndian(entry[28..], isDamaged ? 1 : 0);
        }

        Span<byte> trailer = stackalloc byte[SliceFormat.TrailerBytes];
        SliceFormat.WriteTrailer(trailer, segment.Sequence, segment.End, segment.Records.Count, Crc32C.Compute(footer));
        segment.File.Write(segment.End, footer);
        segment.File.Write(segment.Bytes - SliceFormat.BlockBytes, trailer);
        segment.IsSealed = true;
        ReleaseUnused(segment);
        Touch(segment);
        segment.File.EndHold();
        if (segment == _active) _active = null;
    }

    /// <summary>Gives back what a sealed segment has between footer and trailer.</summary>
    public static void ReleaseUnused(SliceSegment segment)
    {
        Invariant.Holds(segment.End > 0 || segment.LiveBytes == 0, "The end of a segment is known before the space behind it is released.");
        var footerEnd = segment.End + SliceFormat.AlignUp(segment.FooterBytes);
        var unused = segment.Bytes - SliceFormat.BlockBytes - footerEnd;
        if (unused > 0 && segment.File.TryRelease(footerEnd, unused)) segment.HeldBytes = segment.Bytes - unused;
    }

    /// <summary>Deletes the file of a segment without live slices. The caller holds it open, and ends the catalog's use.</summary>
    public void Delete(SliceSegment segment, IReadOnlyList<FooterEntry> records)
    {
        disk.Delete(segment.Name);
        disk.SyncDirectory();
        catalog.Drop(segment, records);
        index.NoteDeleted(segment);
    }

    /// <summary>Asks the file system to count the space of deleted segments as free.</summary>
    public void CountDeleted() => disk.CountDeleted();

    private bool TryGuard()
    {
        if (_isGuarded) return true;
        try
        {
            if (!disk.Exists(SliceFormat.GuardName)) disk.Create(SliceFormat.GuardName).Dispose();
        }
        catch (DiskException e) when (e.Fault is DiskFault.Full or DiskFault.TooManyFiles)
        {
            return false;
        }

        disk.SyncDirectory();
        return _isGuarded = true;
    }

    private void WriteSlice(CachedFile file, in SliceRecord record, ReadOnlySpan<byte> data)
    {
        var crcs = MemoryMarshal.AsBytes(_crcs.AsSpan(0, record.Count));
        if (SliceRecord.IsPackedAt(record.Offset))
        {
            record.Write(_packed, crcs);
            data.CopyTo(_packed.AsSpan(SliceRecord.PackedHeaderBytes));
            file.Write(record.Offset, _packed.AsSpan(0, SliceRecord.PackedHeaderBytes + data.Length));
            return;
        }

        record.Write(_header, crcs);
        file.Write(record.Offset, _header);
        file.Write(record.Offset + SliceRecord.HeaderBytes, data);

        // The medium works on this slice while the next ones of the group are checked and copied.
        file.StartWriteback(record.Offset, record.End - record.Offset);
    }

    private SliceRecord WriteDiscards(SliceSegment segment, ReadOnlySpan<SliceId> ids)
    {
        var array = new byte[ids.Length * SliceId.Bytes];
        for (var i = 0; i < ids.Length; i++) SliceRecord.WriteDiscardedId(array, i, ids[i]);
        var record = new SliceRecord
        {
            Kind = SliceRecordKind.Discards,
            Segment = segment.Sequence,
            Offset = segment.NextOffset(isPacked: false),
            DurableEnd = segment.DurableEnd,
            Count = ids.Length,
        };
        record.Write(_header, array);
        segment.File.Write(record.Offset, _header);
        return record;
    }

    private void Advance(SliceSegment active, in SliceRecord record)
    {
        active.AddRecord(record.Offset, record.Slice.Id, record.Slice.Length);
        active.End = record.End;
        Touch(active);
    }

    private void Touch(SliceSegment segment)
    {
        if (!_touched.Contains(segment)) _touched.Add(segment);
    }

    // The segment that takes the writes is held open, so that none of them fails halfway for want of a descriptor.
    private static void Hold(SliceSegment segment)
    {
        if (!segment.File.TryHold())
            throw new DiskException(DiskFault.TooManyFiles, $"{segment.Name} cannot be opened: too many open files.");
    }

    private SliceOutcome MakeRoom(long recordBytes, bool mayUseReserve)
    {
        if (_active is not null && _active.HasSpaceFor(recordBytes)) return SliceOutcome.Ok;

        var free = disk.Space.AvailableBytes - (mayUseReserve ? 0 : options.ReserveBytes);
        var bytes = options.SegmentBytesIn(free);
        SliceSegment? created;
        try
        {
            created = free < bytes ? null : TryCreate(bytes);
        }
        catch (DiskException e) when (e.Fault == DiskFault.TooManyFiles)
        {
            return SliceOutcome.Failed;
        }

        if (created is null) return SliceOutcome.NoSpace;
        if (_active is not null) Seal(_active);
        _active = created;
        return SliceOutcome.Ok;
    }

    private SliceSegment? TryCreate(long bytes)
    {
        var (sequence, isCreated) = (_nextSequence, false);
        try
        {
            using var partial = disk.Create(SliceFormat.PartialName);
            isCreated = true;
            partial.Allocate(bytes);
            partial.Sync();
        }
        catch (DiskException e) when (e.Fault == DiskFault.Full)
        {
            if (isCreated) disk.Delete(SliceFormat.PartialName);
            return null;
        }

        disk.Rename(SliceFormat.PartialName, SliceFormat.SegmentName(sequence));
        disk.SyncDirectory();

        // If it cannot be opened, it stays empty, and the next attempt takes its place.
        var segment = new SliceSegment(sequence, SliceSegment.FileOf(disk, sequence, options.Files), bytes);
        Hold(segment);
        _nextSequence++;
        catalog.Add(segment);
        return segment;
    }
}
