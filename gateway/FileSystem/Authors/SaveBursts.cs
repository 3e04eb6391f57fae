using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Authors;

/// <summary>The files that are being saved again and again, each by one author. Sequencer only.</summary>
/// <remarks>They are only in memory. A slice that no burst knows is protected, so forgetting one costs only space.</remarks>
internal sealed class SaveBursts
{
    /// <summary>A version that has lasted so long is one that somebody may want back.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(1);

    /// <summary>So a file that is written all the time, such as a database, keeps a version for each hour.</summary>
    public static readonly TimeSpan LengthMax = TimeSpan.FromHours(1);

    /// <summary>Of files and slices together.</summary>
    private const int EntriesMax = 1 << 19;

    private readonly Dictionary<ulong, SaveBurst> _files = [];
    private ulong _epoch;
    private long _now;
    private long _sweptAt;

    /// <summary>Exact after a sweep, and too high in between.</summary>
    private int _entries;

    /// <summary>To be called at the beginning of each mutation that uses the bursts.</summary>
    public void Follow(ulong epoch, long clockNanoseconds)
    {
        // The last changes of an epoch may be lost, and a clock that has gone back cannot measure a pause.
        if (epoch != _epoch || clockNanoseconds < _now)
        {
            _files.Clear();
            _sweptAt = 0;
        }

        (_epoch, _now) = (epoch, clockNanoseconds);
        if (Since(_sweptAt) < PauseMax / 4) return;

        foreach (var (number, burst) in _files)
        {
            if (IsOver(burst)) _files.Remove(number);
        }

        (_entries, _sweptAt) = (_files.Count + _files.Values.Sum(burst => burst.Count), _now);
    }

    public SaveBurst? Find(ulong file) => _files.TryGetValue(file, out var burst) && !IsOver(burst) ? burst : null;

    /// <summary>The burst of an author that changes the content of a file now. Null if too many are known.</summary>
    public SaveBurst? Continue(ulong file, ulong author)
    {
        if (Find(file) is not { } burst || burst.Author != author)
        {
            End(file);
            if (!TryCount()) return null;
            _files.Add(file, burst = new SaveBurst(author) { BeganAt = _now });
        }

        burst.ChangedAt = _now;
        return burst;
    }

    public void Add(SaveBurst burst, SliceRef slice)
    {
        if (TryCount()) burst.Add(slice);
    }

    public void End(ulong file) => _files.Remove(file);

    private bool IsOver(SaveBurst burst) => Since(burst.ChangedAt) >= PauseMax || Since(burst.BeganAt) >= LengthMax;

    private TimeSpan Since(long nanoseconds) => TimeSpan.FromTicks((_now - nanoseconds) / TimeSpan.NanosecondsPerTick);

    private bool TryCount() => _entries < EntriesMax && ++_entries > 0;
}
