using System.Buffers;

namespace Gateway.FileSystem;

/// <summary>
/// The reply of a request that must take effect exactly once. It becomes a row in the same mutation as the effect, so that a retransmission
/// gets the original reply from any gateway, after any crash (quorum-protocol.md §12.1).
/// </summary>
/// <remarks>
/// Replies are kept for <see cref="TimeToLive"/>, at most <see cref="RepliesPerClientMax"/> per client and <see cref="RepliesMax"/> in
/// total; the oldest are removed first. Only successes become rows. Refused requests are remembered in memory, and late copies of them
/// get the same refusal.
/// </remarks>
public abstract class RecordedReply
{
    public const int ClientBytesMax = 64;

    public const int RequestBytesMax = 128;

    public const int ReplyBytesMax = 4096;

    public const int RepliesPerClientMax = 4096;

    public const int RepliesMax = 1 << 17;

    public static TimeSpan TimeToLive { get; } = TimeSpan.FromMinutes(5);

    /// <summary>The client that made the request, for the limit per client. 1 to 64 bytes.</summary>
    public abstract ReadOnlySpan<byte> Client { get; }

    /// <summary>
    /// Distinguishes the requests of one client: transaction id, procedure, checksum, credential. 1 to 128 bytes.
    /// </summary>
    public abstract ReadOnlySpan<byte> Request { get; }

    /// <summary>What <see cref="Request"/> may have been at the previous owner, if the client has had to renumber it (ADR 50).</summary>
    public IReadOnlyList<byte[]> EarlierRequests { get; protected init; } = [];

    /// <summary>
    /// The client may have sent the request before, under another number. <see cref="Request"/> then begins with that number and the
    /// procedure, four bytes each (ADR 50).
    /// </summary>
    public bool MayBeRenumbered { get; protected init; }

    /// <summary>The bytes of the reply, once the operation succeeded; empty when it failed.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private set; }

    /// <summary>True when the operation had been done before and <see cref="Bytes"/> is the original reply.</summary>
    public bool IsReplayed { get; private set; }

    /// <summary>
    /// Encodes the reply of a success, in at most <see cref="ReplyBytesMax"/> bytes. Runs in the volume's sequencer, so it must be quick
    /// and have no side effects.
    /// </summary>
    protected internal abstract void Encode(ChangeResult result, IBufferWriter<byte> destination);

    /// <summary>True when a reply is too old to be used. Both times are nanoseconds of the volume's clock, which may go back.</summary>
    internal static bool IsExpired(long clock, long now) => Math.Abs(now - clock) > TimeToLive.Ticks * TimeSpan.NanosecondsPerTick;

    /// <summary>Drops the reply, because it is unknown whether the mutation is durable.</summary>
    internal void Forget() => Keep(default, replayed: false);

    internal void Keep(ReadOnlyMemory<byte> bytes, bool replayed)
    {
        Bytes = bytes;
        IsReplayed = replayed;
    }
}
