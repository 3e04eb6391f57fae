using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Keeps the <see cref="HistoryProtection"/> up to date: releases what is old enough, and finds the authors that flood.</summary>
/// <remarks>One caller at a time.</remarks>
internal sealed class ProtectionUpkeep(IVolumeStore store, TimeProvider time)
{
    /// <summary>After each release, the whole history is counted again.</summary>
    private static readonly TimeSpan ReleasePeriod = TimeSpan.FromMinutes(10);

    /// <summary>By author with scratch files: its written bytes at the last look, and how much of their space it has reused.</summary>
    private Dictionary<ulong, (long Written, long Reused)> _turnover = [];
    private long? _released;

    /// <param name="bytes">The history as it is now.</param>
    /// <param name="oldEnough">The number of the newest moment that needs no protection.</param>
    /// <param name="floodBytes">An author floods when it has deleted so much of its own, and has then written as much again.</param>
    /// <param name="writtenBytesOf">All that an author has written to this owner.</param>
    /// <returns>True if the protection has changed.</returns>
    public async Task<bool> FollowAsync(HistoryBytes bytes, uint oldEnough, long floodBytes, Func<ulong, long> writtenBytesOf)
    {
        var known = bytes.Protection;
        if (known == HistoryProtection.Off) return false;

        var flooders = FindFlooders(bytes, floodBytes, writtenBytesOf);
        if (!IsReleaseDue(known, oldEnough) && flooders.SequenceEqual(known.Flooders)) return false;

        _released = time.GetTimestamp();
        return await store.ExecuteAsync(ProtectHistory.Update(oldEnough, flooders)) == StoreOutcome.Ok;
    }

    private bool IsReleaseDue(HistoryProtection known, uint oldEnough)
    {
        if (_released is { } last && time.GetElapsedTime(last) < ReleasePeriod) return false;
        using var present = store.OpenSnapshot();
        return DeadSlice.FindDeathAfter(present, known.ReleasedThrough) <= oldEnough;
    }

    // One large deletion makes no flood, because that is the mistake that the history is for. The lower limit for those that flood already
    // keeps the free space that others see steady.
    private List<ulong> FindFlooders(HistoryBytes bytes, long floodBytes, Func<ulong, long> writtenBytesOf)
    {
        _turnover = bytes.ByClass.All.Keys.Where(retention => retention.IsScratch).Select(retention => retention.Value).ToDictionary(
            author => author,
            author =>
            {
                var written = writtenBytesOf(author);
                var (before, reused) = _turnover.GetValueOrDefault(author, (written, 0));
                return (written, Math.Min(bytes.ScratchOf(author), reused + written - before));
            });
        return
        [
            .. _turnover.Where(one => one.Value.Reused >= floodBytes).Select(one => one.Key)
                .Union(bytes.Protection.Flooders.Where(author => bytes.ScratchOf(author) >= floodBytes / 2)).Order(),
        ];
    }
}
