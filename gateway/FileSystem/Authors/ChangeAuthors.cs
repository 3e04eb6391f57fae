using System.Runtime.CompilerServices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Authors;

/// <summary>Records who makes each change of a volume, and tells the history what it may give up (ADR 70). Thread-safe.</summary>
/// <param name="hash">Keyed, so that no client can choose the id of another author.</param>
internal sealed class ChangeAuthors(IVolumeStore store, SipHash hash, FileTreeOptions options, TimeProvider clock)
{
    private static readonly FormatNeed Need = new("a history that knows its authors", 11);

    private readonly SaveBursts _bursts = new();
    private readonly RecentReads _reads = new(store, clock);
    private volatile bool _areRecorded;

    [SkipLocalsInit]
    public Author Of(in Caller caller)
    {
        var origin = caller.Origin ?? Origin.Unknown;
        var author = new Author(0, origin.Protocol, origin.User, caller.Uid, origin.Address);
        Span<byte> row = stackalloc byte[AuthorRows.BytesMax];
        return author with { Id = ulong.CreateTruncating(hash.Hash(row[..AuthorRows.Write(author, row)])) | Author.IdMin };
    }

    /// <summary>
    /// Begins to record, as soon as no older gateway can become the owner. That would change files without their rows, which would then
    /// name the wrong writer.
    /// </summary>
    public async Task BeginAsync(CancellationToken cancellation)
    {
        if (_areRecorded) return;
        using (var rows = store.OpenSnapshot()) _areRecorded = HistoryProtection.IsOn(rows);
        if (!_areRecorded && await options.TryRaiseFormatAsync(Need, cancellation))
            _areRecorded = await store.ExecuteAsync(ProtectHistory.Begin(), cancellation) == StoreOutcome.Ok;
    }

    public async Task RunRoundAsync(CancellationToken stopping)
    {
        await BeginAsync(stopping);
        await _reads.FlushAsync();
    }

    /// <summary>The context for a mutation of an author. Null while authors are not recorded. Sequencer only.</summary>
    public AuthoredChange? Change(MutationContext context, in Author author = default)
    {
        if (!_areRecorded && !HistoryProtection.IsOn(context)) return null;
        _bursts.Follow(context.Epoch, context.ClockNanoseconds);
        return new AuthoredChange(context, author, _bursts, _reads);
    }

    public void NoteRead(IRowReader rows, ulong file, in Inode inode, in Caller caller)
    {
        if (_areRecorded) _reads.Note(rows, file, inode, Of(caller));
    }
}
