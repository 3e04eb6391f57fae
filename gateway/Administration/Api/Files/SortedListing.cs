using System.Buffers.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>One page of a sorted listing or a search. Each page is a scan of its own: nothing is kept in between (ADR 46).</summary>
internal sealed class SortedListing
{
    private const int UsualEntries = 200;
    private const int EntriesMax = 1000;

    private static readonly TimeSpan ScanMax = TimeSpan.FromSeconds(15);

    private readonly ApiCall _call;
    private readonly FileVisit _present;
    private readonly FileVisit _visit;
    private readonly EntryOrder _order;
    private readonly NameFilter _filter;
    private readonly bool _wantsOnlyDirectories;
    private readonly PageChoice _choice;
    private readonly Deadline _deadline;
    private ulong _lastCookie;
    private int _skipped;

    private SortedListing(ApiCall call)
    {
        if (call["find"].Length > FileSystemLimits.NameBytesMax) throw ApiException.Invalid("find is longer than any name");

        (_call, _present) = (call, FileVisit.Of(call));
        _visit = _present.At(FileVisit.ReadAt(call));
        _order = new EntryOrder(ReadSort(call["sort"]), call.Read("descending", false));
        (_filter, _wantsOnlyDirectories) = (new NameFilter(call["find"]), call.Read("directories", false));
        _choice = new PageChoice(_order, ReadCursor(call["cursor"]), call.ReadLimit(UsualEntries, EntriesMax));
        _deadline = new Deadline(call.Gateway.Time, ScanMax);
    }

    public static Task<EntryPage> ListAsync(ApiCall call) => new SortedListing(call).ListAsync(call["path"], call.Read("below", false));

    private static SortBy ReadSort(string text) => text switch
    {
        "" or "name" => SortBy.Name,
        "size" => SortBy.Size,
        "time" => SortBy.Time,
        _ => throw ApiException.Invalid("sort must be name, size or time"),
    };

    private static byte[]? ReadCursor(string text) =>
        text.Length == 0 ? null
        : Base64Url.IsValid(text, out var bytes) && bytes is > 0 and <= EntryOrder.KeyBytesMax ? Base64Url.DecodeFromChars(text)
        : throw ApiException.Invalid("the cursor must be the next of an earlier page");

    private async Task<EntryPage> ListAsync(string path, bool descends)
    {
        var top = await ScannedFolder.OpenAsync(_visit, path);
        var scan = new TreeScan(top, Take) { Descends = descends, NeedsAttributes = _order.NeedsAttributes, Skipped = _ => _skipped++ };
        var isComplete = await scan.RunAsync(_visit, _deadline);
        if (isComplete && !descends && _visit.Tree.IsHistorical)
            isComplete = await new NewNames(_present, _visit, TakeNew).FindAsync(top, _lastCookie, _deadline);

        var chosen = _choice.ToList();
        var items = await new EntryDescriptions(_call, _present, _visit).DescribeAsync(chosen);
        var next = _choice.HasMore ? Base64Url.EncodeToString(chosen[^1].Key) : null;
        return new EntryPage(items, _choice.Total, _choice.Before, next, _skipped, isComplete);
    }

    private bool IsWanted(in DirectoryEntry entry) =>
        (!_wantsOnlyDirectories || entry.Type == InodeType.Directory) && _filter.Matches(entry.Name);

    private void Take(ScannedFolder folder, in DirectoryEntry entry)
    {
        _lastCookie = entry.Cookie;
        if (IsWanted(entry)) _choice.Offer(folder, entry, isNew: false);
    }

    private void TakeNew(ScannedFolder folder, in DirectoryEntry entry)
    {
        if (IsWanted(entry)) _choice.Offer(folder, entry, isNew: true);
    }
}

/// <param name="Total">The number of entries on all pages.</param>
/// <param name="Offset">The number of entries before this page.</param>
/// <param name="Next">The value of <c>cursor</c> for the next page. Null on the last page.</param>
/// <param name="Skipped">The number of directories that were not searched, because of their permissions or their depth.</param>
/// <param name="IsComplete">False if the time ran out before all entries were read.</param>
internal sealed record EntryPage(IReadOnlyList<FileEntry> Items, int Total, int Offset, string? Next, int Skipped, bool IsComplete);
