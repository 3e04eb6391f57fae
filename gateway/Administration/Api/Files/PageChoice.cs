using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>Picks one sorted page from unsorted entries. Only the entries of that page stay in memory.</summary>
/// <param name="after">The key of the last entry of the page before; null for the first page.</param>
internal sealed class PageChoice(EntryOrder order, byte[]? after, int limit)
{
    /// <summary>The last entry of the page so far comes first.</summary>
    private readonly PriorityQueue<ChosenEntry, byte[]> _page = new(Comparer<byte[]>.Create((one, other) => order.Compare(other, one)));

    public int Total { get; private set; }

    /// <summary>How many entries belong to earlier pages.</summary>
    public int Before { get; private set; }

    public bool HasMore => Before + _page.Count < Total;

    public void Offer(ScannedFolder folder, in DirectoryEntry entry, bool isNew)
    {
        Span<byte> buffer = stackalloc byte[EntryOrder.KeyBytesMax];
        var (bytes, seconds) = entry.Attributes is { } known ? (known.Size, known.ModifyTime.Seconds) : (0, 0);
        var key = order.KeyOf(buffer, entry.Name, entry.Type, bytes, seconds, folder.Inode.Number);
        Total++;
        if (after is not null && order.Compare(key, after) <= 0)
        {
            Before++;
            return;
        }

        if (_page.Count == limit)
        {
            if (_page.TryPeek(out _, out var last) && order.Compare(key, last) >= 0) return;
            _page.Dequeue();
        }

        var chosen = new ChosenEntry(key.ToArray(), folder, entry.Name.ToArray(), entry.Type, isNew);
        _page.Enqueue(chosen, chosen.Key);
    }

    public List<ChosenEntry> ToList() => [.. _page.UnorderedItems.Select(item => item.Element).OrderBy(entry => entry.Key, order)];
}

/// <param name="IsNew">It is from the current directory, in the listing of an earlier version.</param>
internal sealed record ChosenEntry(byte[] Key, ScannedFolder Folder, byte[] Name, InodeType Type, bool IsNew);
