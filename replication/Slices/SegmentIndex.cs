using System.Collections.Concurrent;
using System.Diagnostics;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>
/// Keeps the summaries of final segments in a few files, so that a start need not open every segment (ADR 61). The files are a cache.
/// They never change: small ones, and those that list many deleted segments, are merged into a new one.
/// </summary>
/// <remarks>The commit thread reports segments. After <see cref="Load"/>, one other thread does all else.</remarks>
internal sealed class SegmentIndex(IDisk disk, SliceStoreOptions options)
{
    private const int FileBytesMax = 256 << 20;

    private readonly ConcurrentQueue<(SliceSegment Segment, bool IsDeleted)> _news = new();
    private readonly SortedDictionary<uint, SliceSegment> _unlisted = [];
    private readonly Dictionary<uint, (SliceSegment Segment, IndexFile File, int Bytes)> _listed = [];
    private readonly List<IndexFile> _files = [];
    private readonly WakeUp _work = new();
    private readonly WakeUp _stop = new();
    private uint _lastNumber;
    private int _isWoken;
    private volatile bool _isStopped;

    /// <summary>Reads the files, and deletes those that are damaged.</summary>
    /// <param name="take">Returns the segment of a summary. Null if it is gone, or another file has listed it.</param>
    public void Load(IReadOnlyList<string> names, Func<SegmentSummary, SliceSegment?> take)
    {
        foreach (var name in names)
        {
            if (!SliceFormat.TryParseIndexName(name, out var number)) continue;

            _lastNumber = Math.Max(_lastNumber, number);
            if (TryRead(() => ReadFile(name)) is { } summaries) AddFile(name, summaries, take);
            else disk.Delete(name);
        }
    }

    public void NoteFinal(SliceSegment segment) => Note(segment, isDeleted: false);

    public void NoteDeleted(SliceSegment segment) => Note(segment, isDeleted: true);

    /// <summary>Works until <see cref="Stop"/>, and leaves the disk to others half of the time.</summary>
    /// <exception cref="DiskException">A write has failed.</exception>
    public void Run()
    {
        for (_work.Sleep(); !_isStopped; _work.Sleep())
        {
            Interlocked.Exchange(ref _isWoken, 0);
            for (var began = Stopwatch.GetTimestamp(); !_isStopped && Step(); began = Stopwatch.GetTimestamp())
                _stop.Sleep(Stopwatch.GetElapsedTime(began));
        }
    }

    public void Stop()
    {
        _isStopped = true;
        _stop.Wake();
        _work.Wake();
    }

    /// <summary>Writes one file. False if none is due, or none can be written now.</summary>
    public bool Step()
    {
        TakeNews();
        var merged = _files.Where(file => file.LiveBytes < options.IndexFileBytes || file.IsHalfDead).Take(2).ToList();
        if (_unlisted.Count < options.UnindexedMax && merged is [] or [{ IsHalfDead: false }]) return false;
        if (disk.Space.AvailableBytes < options.ReserveBytes / 2) return false;

        try
        {
            Replace(merged);
            return true;
        }
        catch (DiskException failure) when (failure.Fault != DiskFault.Failed)
        {
            // Space or descriptors are lacking. The next segment brings another attempt.
            return false;
        }
    }

    // What cannot be read stays out of the index, and is left to the next start.
    private static T? TryRead<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (DiskException failure) when (failure.Fault == DiskFault.Failed)
        {
            return null;
        }
    }

    private static SegmentSummary? Summarize(SliceSegment segment)
    {
        if (!segment.TryUse()) return null;

        try
        {
            return TryRead(() => SegmentSummary.Read(segment));
        }
        finally
        {
            segment.EndUse();
        }
    }

    private void Note(SliceSegment segment, bool isDeleted)
    {
        _news.Enqueue((segment, isDeleted));
        if (Interlocked.Exchange(ref _isWoken, 1) == 0) _work.Wake();
    }

    private void TakeNews()
    {
        while (_news.TryDequeue(out var news))
        {
            var sequence = news.Segment.Sequence;
            if (!news.IsDeleted) _unlisted.Add(sequence, news.Segment);
            else if (_listed.Remove(sequence, out var listed)) listed.File.LiveBytes -= listed.Bytes;
            else _unlisted.Remove(sequence);
        }
    }

    private void Replace(List<IndexFile> merged)
    {
        List<SegmentSummary> summaries = [.. merged.SelectMany(ReadLive), .. ReadUnlisted()];
        if (summaries.Count > 0)
        {
            AddFile(
                WriteFile(summaries), summaries,
                summary => _unlisted.Remove(summary.Sequence, out var segment) ? segment : _listed[summary.Sequence].Segment);
        }

        foreach (var file in merged)
        {
            _files.Remove(file);
            if (disk.Exists(file.Name)) disk.Delete(file.Name);
        }
    }

    private List<SegmentSummary> ReadLive(IndexFile file)
    {
        if (TryRead(() => ReadFile(file.Name)) is { } summaries)
            return summaries.FindAll(summary => _listed.GetValueOrDefault(summary.Sequence).File == file);

        foreach (var (segment, _, _) in _listed.Values.Where(listed => listed.File == file).ToList())
        {
            _listed.Remove(segment.Sequence);
            _unlisted.Add(segment.Sequence, segment);
        }

        file.LiveBytes = 0;
        return [];
    }

    private List<SegmentSummary> ReadUnlisted()
    {
        var (summaries, skipped, bytes) = (new List<SegmentSummary>(), new List<uint>(), 0);
        foreach (var segment in _unlisted.Values.TakeWhile(_ => bytes < options.IndexFileBytes && !_isStopped))
        {
            var summary = Summarize(segment);
            if (summary is null) skipped.Add(segment.Sequence);
            else summaries.Add(summary);
            bytes += summary?.EncodedBytes ?? 0;
        }

        foreach (var sequence in skipped) _unlisted.Remove(sequence);
        return summaries;
    }

    private void AddFile(string name, List<SegmentSummary> summaries, Func<SegmentSummary, SliceSegment?> take)
    {
        var file = new IndexFile(name, summaries.Sum(summary => summary.EncodedBytes));
        _files.Add(file);
        foreach (var summary in summaries)
        {
            if (take(summary) is not { } segment) continue;

            _listed[summary.Sequence] = (segment, file, summary.EncodedBytes);
            file.LiveBytes += summary.EncodedBytes;
        }
    }

    private List<SegmentSummary>? ReadFile(string name)
    {
        using var file = disk.Open(name);
        if (file.Length > FileBytesMax) return null;

        var bytes = new byte[file.Length];
        var isWhole = file.Read(0, bytes) == bytes.Length;
        file.DropCached(0, bytes.Length);
        return isWhole ? SegmentSummary.Decode(bytes) : null;
    }

    private string WriteFile(List<SegmentSummary> summaries)
    {
        if (disk.Exists(SliceFormat.PartialIndexName)) disk.Delete(SliceFormat.PartialIndexName);
        using (var file = disk.Create(SliceFormat.PartialIndexName))
        {
            file.Write(0, SegmentSummary.Encode(summaries));
            file.Sync();
        }

        var name = SliceFormat.IndexName(++_lastNumber);
        disk.Rename(SliceFormat.PartialIndexName, name);
        disk.SyncDirectory();
        return name;
    }

    private sealed class IndexFile(string name, int bytes)
    {
        public string Name => name;

        public int LiveBytes { get; set; }

        public bool IsHalfDead => LiveBytes <= bytes / 2;
    }
}
