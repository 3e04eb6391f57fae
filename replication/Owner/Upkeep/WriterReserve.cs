using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Keeps space for the others when one author fills a volume whose history cannot give way. An author must leave as much free as it has
/// written since the volume became nearly full. So the first one stops at half of the last tenth, and each further one gets half the rest.
/// </summary>
/// <remarks>Any thread. A new owner begins to count again.</remarks>
internal sealed class WriterReserve
{
    /// <summary>Further authors share one count.</summary>
    private const int AuthorsMax = 10_000;

    private readonly ConcurrentDictionary<ulong, Writer> _writers = [];
    private volatile bool _isShort;

    /// <summary>The author that has written most since the volume became nearly full; 0 for none.</summary>
    public ulong Heaviest =>
        _isShort ? _writers.Where(one => one.Value.ShortBytes > 0).OrderBy(one => one.Value.ShortBytes).LastOrDefault().Key : 0;

    /// <summary>Those that were refused since the volume became nearly full, the heaviest writer first.</summary>
    public IEnumerable<Author> Refused => _isShort
        ? _writers.Values.OrderByDescending(writer => writer.ShortBytes).Select(writer => writer.Refused?.Value).OfType<Author>()
        : [];

    /// <summary>What must stay free after a write.</summary>
    /// <param name="reserveBytes">From <see cref="ProtectedHistory.ReserveFor"/>.</param>
    public long FindKeptBytes(ulong author, long bytes, long reserveBytes) => Math.Min(reserveBytes, ShortBytesOf(author) + bytes);

    /// <summary>How much of the available space an author can write.</summary>
    /// <param name="reserveBytes">From <see cref="ProtectedHistory.ReserveFor"/>.</param>
    public long FindWritableBytes(ulong author, long availableBytes, long reserveBytes) =>
        Math.Max(0, Math.Max(availableBytes - reserveBytes, (availableBytes - ShortBytesOf(author)) / 2));

    /// <summary>All that an author has written to this owner.</summary>
    public long WrittenBytesOf(ulong author) => _writers.TryGetValue(author, out var writer) ? Volatile.Read(ref writer.Bytes) : 0;

    public void NoteWritten(ulong author, long bytes, bool isShort)
    {
        var writer = Find(author);
        Interlocked.Add(ref writer.Bytes, bytes);
        if (!isShort) return;
        Interlocked.Add(ref writer.ShortBytes, bytes);
        _isShort = true;
    }

    public void NoteRefused(Author author) => (Find(author.Id).Refused, _isShort) = (new(author), true);

    /// <summary>To be called when the volume is not nearly full.</summary>
    public void EndShortage()
    {
        if (!_isShort) return;
        _isShort = false;
        foreach (var (_, writer) in _writers) (writer.ShortBytes, writer.Refused) = (0, null);
    }

    private long ShortBytesOf(ulong author) => _isShort ? Volatile.Read(ref Find(author).ShortBytes) : 0;

    private Writer Find(ulong author) =>
        _writers.TryGetValue(author, out var writer) ? writer : _writers.GetOrAdd(_writers.Count < AuthorsMax ? author : 0, _ => new());

    private sealed class Writer
    {
        public long Bytes;
        public long ShortBytes;

        public StrongBox<Author>? Refused { get; set; }
    }
}
