using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Gateway.Replication.Backups;

/// <summary>The packs and points of one volume in a backup. Any thread; failures throw <see cref="BackupException"/>.</summary>
public sealed class VolumeBackup
{
    internal const string PacksFolder = "/packs/";
    private const string PointsFolder = "/points/";

    private const int RequestsMax = 16;

    /// <summary>Frames that follow each other are read together, up to this size.</summary>
    private const int RangeBytesMax = 2 << 20;

    private readonly RecoveryKey _key;
    private readonly string _packs;
    private readonly string _points;

    internal VolumeBackup(IBackupTarget target, RecoveryKey key, Guid volume) =>
        (Target, _key, Volume, _packs, _points) = (target, key, volume, $"{volume:D}{PacksFolder}", $"{volume:D}{PointsFolder}");

    public Guid Volume { get; }

    internal IBackupTarget Target { get; }

    /// <summary>The highest epoch in which any writer has begun.</summary>
    public async Task<ulong> FindHighestEpochAsync(CancellationToken cancellation) =>
        await ListPointsAsync(null, cancellation).Select(point => point.Id.Writer.Epoch).DefaultIfEmpty().MaxAsync(null, cancellation);

    /// <summary>The id of the point with this <see cref="ObjectId.ToShortString"/>; null if there is none.</summary>
    public async Task<ObjectId?> FindPointAsync(string shortId, CancellationToken cancellation) =>
        await ListPointsAsync(null, cancellation).Select(point => (ObjectId?)point.Id)
            .FirstOrDefaultAsync(id => id is { Number: not 0 } point && point.ToShortString() == shortId, cancellation);

    /// <summary>One request, however many points there are before it.</summary>
    public async Task<bool> HasPointAfterAsync(ObjectId? point, CancellationToken cancellation) =>
        await ListPointsAsync(point, cancellation).AnyAsync(later => later.Id.Number != 0, cancellation);

    internal string NameOfPack(ObjectId id) => _packs + id;

    internal string NameOfPoint(ObjectId id) => _points + id;

    internal FrameCipher CipherOfPack(ObjectId id) => new(_key, NameOfPack(id));

    internal IAsyncEnumerable<(ObjectId Id, StoredObject Stored)> ListPointsAsync(ObjectId? after, CancellationToken cancellation) =>
        ListAsync(_points, after is { } id ? NameOfPoint(id) : "", cancellation);

    internal IAsyncEnumerable<(ObjectId Id, StoredObject Stored)> ListPacksAsync(CancellationToken cancellation) =>
        ListAsync(_packs, "", cancellation);

    /// <summary>The files that a <see cref="DirectoryTarget"/> is writing, or was when it crashed.</summary>
    internal async IAsyncEnumerable<(ObjectId Id, StoredObject Stored)> ListIncompleteAsync(
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (Target is not DirectoryTarget) yield break;
        await foreach (var stored in Target.ListAsync($"{Volume:D}/incomplete/", "", cancellation))
        {
            if (stored.Name.Split('.') is [_, var folder, var file] && ObjectId.Parse($"{folder}/{file}") is { } id)
                yield return (id, stored);
        }
    }

    internal Task PutPackAsync(ObjectId id, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        Target.PutAsync(NameOfPack(id), content, cancellation);

    /// <summary>Puts point 0, by which lower writers learn of this one.</summary>
    internal Task ClaimAsync(WriterId writer, CancellationToken cancellation) =>
        Target.PutAsync(NameOfPoint(new ObjectId(writer, 0)), default, cancellation);

    /// <summary>Returns its size.</summary>
    internal async Task<int> PutPointAsync(BackupPoint point, CancellationToken cancellation)
    {
        // It continues the numbers of the point before it. If those are forged, no reader might accept it.
        if (!point.IsPossible)
            throw new BackupException(BackupFault.Damaged, $"the backup in {Target.Location} has forged points: use another location");
        var (name, json) = (NameOfPoint(point.Id), JsonSerializer.SerializeToUtf8Bytes(point, BackupJson.Default.BackupPoint));
        using var cipher = new FrameCipher(_key, name);
        using var compressor = FrameCipher.CreateCompressor();
        var frame = new byte[FrameCipher.BytesMaxOf(json.Length)];
        var length = cipher.Seal(compressor, json, 0, frame);
        await Target.PutAsync(name, frame.AsMemory(0, length), cancellation);
        return length;
    }

    internal async Task<StoredPoint> ReadPointAsync(ObjectId id, CancellationToken cancellation) =>
        OpenPoint(id, await GetPointAsync(id, cancellation));

    /// <summary>The object as it is stored; null if it is missing.</summary>
    internal Task<byte[]?> GetPointAsync(ObjectId id, CancellationToken cancellation) =>
        Target.GetAsync(NameOfPoint(id), 0, FrameCipher.BytesMaxOf(FrameCipher.ContentBytesMax), cancellation);

    internal StoredPoint OpenPoint(ObjectId id, byte[]? frame)
    {
        using var cipher = new FrameCipher(_key, NameOfPoint(id));
        var point = cipher.Open(frame, 0) is { } json ? Parse(json) : null;
        return new StoredPoint(id, point?.Id == id && point.IsPossible ? point : null, frame?.Length ?? 0);
    }

    /// <summary>In the given order, with several requests at once.</summary>
    internal IAsyncEnumerable<StoredPoint> ReadPointsAsync(IEnumerable<ObjectId> ids, CancellationToken cancellation) =>
        ReadAhead.RunAsync(ids, ReadPointAsync, RequestsMax, cancellation);

    /// <summary>The content of frames in the given order; null for one that is missing or damaged.</summary>
    internal async IAsyncEnumerable<(FramePlace Place, byte[]? Content)> ReadFramesAsync(
        IEnumerable<FramePlace> places, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var (run, bytes) in ReadAhead.RunAsync(JoinNeighbours(places), ReadRunAsync, RequestsMax, cancellation))
        {
            foreach (var place in run) yield return (place, Open(place, bytes, run[0].Offset));
        }
    }

    /// <summary>Null if the pack is missing. It is shorter if the pack was cut.</summary>
    internal Task<byte[]?> ReadRangeAsync(FramePlace range, CancellationToken cancellation) =>
        Target.GetAsync(NameOfPack(range.Pack), range.Offset, range.Length, cancellation);

    /// <summary>Null unless the bytes have the intact frame.</summary>
    /// <param name="start">The offset of the bytes in their pack.</param>
    internal byte[]? Open(FramePlace place, ReadOnlySpan<byte> bytes, int start)
    {
        if (place.End - start > bytes.Length) return null;
        using var cipher = CipherOfPack(place.Pack);
        return cipher.Open(bytes.Slice(place.Offset - start, place.Length), place.Offset);
    }

    private static IEnumerable<List<FramePlace>> JoinNeighbours(IEnumerable<FramePlace> places)
    {
        var run = new List<FramePlace>();
        foreach (var place in places)
        {
            if (run is [.., var last] && (last.Pack != place.Pack || last.End != place.Offset || place.End - run[0].Offset > RangeBytesMax))
            {
                yield return run;
                run = [];
            }

            run.Add(place);
        }

        if (run.Count > 0) yield return run;
    }

    private BackupPoint? Parse(byte[] json) => BackupJson.Read(json, BackupJson.Default.BackupPoint, BackupPoint.FormatNow, Target);

    private async Task<(List<FramePlace> Run, byte[]? Bytes)> ReadRunAsync(List<FramePlace> run, CancellationToken cancellation) =>
        (run, await ReadRangeAsync(run[0] with { Length = run[^1].End - run[0].Offset }, cancellation));

    // What has another name is not ours, and is left alone.
    private async IAsyncEnumerable<(ObjectId Id, StoredObject Stored)> ListAsync(
        string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var stored in Target.ListAsync(folder, after, cancellation))
        {
            if (ObjectId.Parse(stored.Name[folder.Length..]) is { } id) yield return (id, stored);
        }
    }
}

/// <param name="Point">Null if it is missing or damaged.</param>
internal readonly record struct StoredPoint(ObjectId Id, BackupPoint? Point, int Bytes);
