using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// The recorded replies of a volume. The rows are authoritative. The index in memory only locates them, is checked against them at every
/// use, and is rebuilt whenever the epoch changes. Refusals have no rows: see <see cref="RecentAnswers{TAnswer}"/>.
/// </summary>
/// <remarks>
/// <code>
/// key   'R' | client bytes (1) | client | sequence BE
/// row   0x01 | clock LE (8) | request bytes (1) | request | reply
/// </code>
/// A reply that waits for its renumbered request has a second row, whose request lacks the number (ADR 50).
/// Used only inside mutations, hence by one thread at a time.
/// </remarks>
internal sealed class ReplyTable(SipHash hash)
{
    private const byte Version = 1;
    private const int HeadBytes = 1 + 8 + 1;
    private const int KeyBytesMax = 1 + 1 + RecordedReply.ClientBytesMax + 8;
    private const int EvictionsPerRecordMax = 4;
    private const int NumberBytes = 4;

    private static readonly ChangeResult DoneBefore = new() { Status = FileStatus.Ok };

    private readonly Dictionary<UInt128, LinkedListNode<Entry>> _byRequest = [];
    private readonly LinkedList<Entry> _byAge = new();
    private readonly Dictionary<UInt128, Queue<Entry>> _byClient = [];
    private readonly Dictionary<ulong, UInt128> _heirs = [];
    private readonly RecentAnswers<FileStatus> _refusals = new();
    private readonly ArrayBufferWriter<byte> _encoder = new(1024);
    private ulong _epoch;
    private bool _loaded;
    private ulong _nextSequence;
    private ulong _firstOwnSequence;

    /// <summary>No entry has a later clock.</summary>
    private long _latestClock;

    /// <summary>
    /// True when the request was answered before. If it succeeded then, the reply holds the original bytes and the result has only a
    /// status.
    /// </summary>
    public bool TryReplay(MutationContext rows, RecordedReply reply, [NotNullWhen(true)] out ChangeResult? answer)
    {
        Check(reply);
        Load(rows);
        FollowClock(rows.ClockNanoseconds);
        var hash = HashOf(reply.Client, reply.Request);
        if ((_byRequest.TryGetValue(hash, out var node) && TryReplay(rows, reply, reply.Request, node.Value))
            || reply.MayBeRenumbered && TryReplayRenumbered(rows, reply, hash))
        {
            answer = DoneBefore;
            return true;
        }

        // Without attributes, which have changed since.
        answer = _refusals.Find(hash, rows.ClockNanoseconds) is { } status ? new ChangeResult { Status = status } : null;
        return answer is not null;
    }

    /// <summary>Remembers that the request was refused, unless the status asks the client to retry.</summary>
    public void Refuse(MutationContext rows, RecordedReply reply, FileStatus status)
    {
        if (status is FileStatus.Unavailable or FileStatus.LockConflict) return;

        _refusals.Add(HashOf(reply.Client, reply.Request), rows.ClockNanoseconds, status);
    }

    /// <summary>True if the rows have a reply to a request of this client that begins with these eight bytes. Any thread.</summary>
    public static bool Has(IRowReader rows, ReadOnlySpan<byte> client, ulong head)
    {
        ReadOnlySpan<byte> prefix = [RowKeys.ReplyPrefix, (byte)client.Length, .. client];
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(prefix); more && cursor.Key.StartsWith(prefix); more = cursor.MoveNext())
        {
            if (TryParse(cursor.Value, out _, out var request, out _) && HeadOf(request) == head) return true;
        }

        return false;
    }

    /// <summary>
    /// The client is about to be told to renumber a request. Lets its reply from an earlier owner wait for that, also at later owners.
    /// </summary>
    /// <param name="head">The first eight bytes of the request.</param>
    /// <returns>False if there is no such reply.</returns>
    public bool KeepForRenumbering(MutationContext rows, ReadOnlySpan<byte> client, ulong head)
    {
        Load(rows);
        FollowClock(rows.ClockNanoseconds);
        var entry = _byClient.GetValueOrDefault(HashOf(client, default))?.LastOrDefault(one => one.Head == head);
        if (entry is null || entry.Sequence >= _firstOwnSequence || _heirs.ContainsKey(entry.Sequence)) return false;

        Span<byte> key = stackalloc byte[KeyBytesMax];
        if (RecordedReply.IsExpired(entry.Clock, rows.ClockNanoseconds) || !client.SequenceEqual(entry.Client)) return false;
        if (!rows.TryGet(KeyOf(key, entry.Client, entry.Sequence), out var row)) return false;
        if (!TryParse(row, out _, out var request, out var bytes)) return false;

        if (FindWaiting(rows, client, request) is null) Append(rows, client, request[NumberBytes..].ToArray(), bytes.ToArray());
        return true;
    }

    // The reply is recorded under the new number, because the client may have to renumber the request again.
    private bool TryReplayRenumbered(MutationContext rows, RecordedReply reply, UInt128 hash)
    {
        var waiting = FindWaiting(rows, reply.Client, reply.Request);
        var isFound = TryReplayEarlier(rows, reply, hash)
            || waiting?.Sequence < _firstOwnSequence && TryReplay(rows, reply, reply.Request[NumberBytes..], waiting!);
        if (!isFound) return false;

        if (waiting is null)
        {
            Append(rows, reply.Client, reply.Request, reply.Bytes.Span);
            return true;
        }

        // Its row is taken over, so that the next equal request is a new one.
        _byRequest.Remove(waiting.Hash);
        (waiting.Hash, waiting.Head) = (hash, HeadOf(reply.Request));
        _byRequest[hash] = waiting.Node!;
        Put(rows, waiting, reply.Request, reply.Bytes.Span);
        return true;
    }

    private Entry? FindWaiting(MutationContext rows, ReadOnlySpan<byte> client, ReadOnlySpan<byte> request) =>
        _byRequest.GetValueOrDefault(HashOf(client, request[NumberBytes..]))?.Value is { } entry
        && !RecordedReply.IsExpired(entry.Clock, rows.ClockNanoseconds)
            ? entry
            : null;

    // A reply of an earlier owner passes to one renumbered request. The next equal one is a new request.
    private bool TryReplayEarlier(MutationContext rows, RecordedReply reply, UInt128 hash)
    {
        foreach (var request in reply.EarlierRequests)
        {
            if (_byRequest.GetValueOrDefault(HashOf(reply.Client, request))?.Value is not { } entry) continue;
            if (entry.Sequence >= _firstOwnSequence || _heirs.GetValueOrDefault(entry.Sequence, hash) != hash) continue;
            if (!TryReplay(rows, reply, request, entry)) continue;

            _heirs[entry.Sequence] = hash;
            return true;
        }

        return false;
    }

    private static bool TryReplay(MutationContext rows, RecordedReply reply, ReadOnlySpan<byte> wanted, Entry entry)
    {
        Span<byte> key = stackalloc byte[KeyBytesMax];
        if (!reply.Client.SequenceEqual(entry.Client)
            || !rows.TryGet(KeyOf(key, entry.Client, entry.Sequence), out var row)
            || !TryParse(row, out _, out var request, out var bytes)
            || !request.SequenceEqual(wanted)
            || RecordedReply.IsExpired(entry.Clock, rows.ClockNanoseconds))
        {
            return false;
        }

        reply.Keep(bytes.ToArray(), replayed: true);
        return true;
    }

    /// <summary>Encodes and stores the reply, and evicts a few replies that have expired or exceed the limits.</summary>
    public void Record(MutationContext rows, RecordedReply reply, ChangeResult result)
    {
        _encoder.ResetWrittenCount();
        reply.Encode(result, _encoder);
        if (_encoder.WrittenCount > RecordedReply.ReplyBytesMax)
            throw new InvalidOperationException($"A recorded reply of {_encoder.WrittenCount} bytes is too long.");

        Append(rows, reply.Client, reply.Request, _encoder.WrittenSpan);
        reply.Keep(_encoder.WrittenSpan.ToArray(), replayed: false);
    }

    private void Append(MutationContext rows, ReadOnlySpan<byte> client, ReadOnlySpan<byte> request, ReadOnlySpan<byte> bytes)
    {
        var entry = new Entry(client.ToArray(), _nextSequence++, rows.ClockNanoseconds, HashOf(client, request), HeadOf(request));
        Put(rows, entry, request, bytes);
        Add(entry);
        Evict(rows, entry.Client);
    }

    private static void Put(MutationContext rows, Entry entry, ReadOnlySpan<byte> request, ReadOnlySpan<byte> bytes)
    {
        Span<byte> row = stackalloc byte[HeadBytes + request.Length + bytes.Length];
        row[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(row[1..], entry.Clock);
        row[9] = (byte)request.Length;
        request.CopyTo(row[HeadBytes..]);
        bytes.CopyTo(row[(HeadBytes + request.Length)..]);

        Span<byte> key = stackalloc byte[KeyBytesMax];
        rows.Put(KeyOf(key, entry.Client, entry.Sequence), row);
    }

    // Null for a request that is too short to have a number, a procedure and more.
    private static ulong? HeadOf(ReadOnlySpan<byte> request) =>
        request.Length > sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(request) : null;

    private static void Check(RecordedReply reply)
    {
        if (reply.Client.Length is 0 or > RecordedReply.ClientBytesMax
            || reply.Request.Length is 0 or > RecordedReply.RequestBytesMax)
        {
            throw new InvalidOperationException("A recorded reply's client or request is out of bounds.");
        }
    }

    private void Evict(MutationContext rows, byte[] client)
    {
        var clientHash = HashOf(client, default);
        if (_byClient.TryGetValue(clientHash, out var own) && own.Count > RecordedReply.RepliesPerClientMax)
            Remove(rows, own.Peek());

        for (var i = 0; i < EvictionsPerRecordMax && _byAge.First is { Value: var oldest }; i++)
        {
            if (_byAge.Count <= RecordedReply.RepliesMax && !RecordedReply.IsExpired(oldest.Clock, rows.ClockNanoseconds)) return;
            Remove(rows, oldest);
        }
    }

    private void Remove(MutationContext rows, Entry entry)
    {
        Span<byte> key = stackalloc byte[KeyBytesMax];
        rows.Delete(KeyOf(key, entry.Client, entry.Sequence));

        // All replies age in the same order, so the oldest one overall is also the oldest of its client.
        var clientHash = HashOf(entry.Client, default);
        var own = _byClient[clientHash];
        own.Dequeue();
        if (own.Count == 0) _byClient.Remove(clientHash);
        if (entry.Node is { } node)
        {
            _byAge.Remove(node);
            if (_byRequest.TryGetValue(entry.Hash, out var current) && current == node) _byRequest.Remove(entry.Hash);
        }
    }

    // After the clock went back, replies count as sent now: a retransmission may still arrive, and they must still expire.
    private void FollowClock(long now)
    {
        if (!RecordClock.IsAhead(_latestClock, now)) return;
        foreach (var entry in _byAge) entry.Clock = Math.Min(entry.Clock, now);
        _latestClock = now;
    }

    private void Add(Entry entry)
    {
        _latestClock = Math.Max(_latestClock, entry.Clock);
        entry.Node = _byAge.AddLast(entry);
        _byRequest[entry.Hash] = entry.Node;
        var clientHash = HashOf(entry.Client, default);
        if (!_byClient.TryGetValue(clientHash, out var own)) _byClient[clientHash] = own = new Queue<Entry>();
        own.Enqueue(entry);
    }

    private void Load(MutationContext rows)
    {
        if (_loaded && _epoch == rows.Epoch) return;

        _byRequest.Clear();
        _byAge.Clear();
        _byClient.Clear();
        _refusals.Clear();
        _heirs.Clear();
        var found = new List<Entry>();
        using (var cursor = rows.OpenCursor())
        {
            for (var more = cursor.Seek([RowKeys.ReplyPrefix]); more; more = cursor.MoveNext())
            {
                if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ReplyPrefix)) break;
                var client = cursor.Key.Slice(2, cursor.Key[1]).ToArray();
                var sequence = BinaryPrimitives.ReadUInt64BigEndian(cursor.Key[(2 + client.Length)..]);
                if (TryParse(cursor.Value, out var clock, out var request, out _))
                    found.Add(new Entry(client, sequence, clock, HashOf(client, request), HeadOf(request)));
            }
        }

        found.Sort(static (a, b) => a.Sequence.CompareTo(b.Sequence));
        foreach (var entry in found) Add(entry);
        _firstOwnSequence = _nextSequence = found.Count == 0 ? 1 : found[^1].Sequence + 1;
        _epoch = rows.Epoch;
        _loaded = true;
    }

    private UInt128 HashOf(ReadOnlySpan<byte> client, ReadOnlySpan<byte> request)
    {
        Span<byte> input = stackalloc byte[1 + RecordedReply.ClientBytesMax + RecordedReply.RequestBytesMax];
        input[0] = (byte)client.Length;
        client.CopyTo(input[1..]);
        request.CopyTo(input[(1 + client.Length)..]);
        return hash.Hash(input[..(1 + client.Length + request.Length)]);
    }

    private static ReadOnlySpan<byte> KeyOf(Span<byte> buffer, byte[] client, ulong sequence)
    {
        buffer[0] = RowKeys.ReplyPrefix;
        buffer[1] = (byte)client.Length;
        client.CopyTo(buffer[2..]);
        BinaryPrimitives.WriteUInt64BigEndian(buffer[(2 + client.Length)..], sequence);
        return buffer[..(2 + client.Length + 8)];
    }

    private static bool TryParse(
        ReadOnlySpan<byte> row, out long clock, out ReadOnlySpan<byte> request, out ReadOnlySpan<byte> reply)
    {
        if (row.Length < HeadBytes || row[0] != Version || row.Length < HeadBytes + row[9])
            throw new InvalidDataException("A reply row is malformed.");

        clock = BinaryPrimitives.ReadInt64LittleEndian(row[1..]);
        request = row.Slice(HeadBytes, row[9]);
        reply = row[(HeadBytes + request.Length)..];
        return true;
    }

    private sealed record Entry(byte[] Client, ulong Sequence, long Clock, UInt128 Hash, ulong? Head)
    {
        public UInt128 Hash { get; set; } = Hash;

        public ulong? Head { get; set; } = Head;

        public long Clock { get; set; } = Clock;

        public LinkedListNode<Entry>? Node { get; set; }
    }
}
