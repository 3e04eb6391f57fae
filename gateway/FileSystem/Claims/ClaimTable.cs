using System.Collections.Concurrent;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Reads the committed claims of a volume. Thread-safe.</summary>
internal sealed class ClaimTable(IVolumeStore store)
{
    /// <summary>Every NFS request asks for its claim. There is at most one entry for each claim.</summary>
    private volatile ConcurrentDictionary<ulong, string> _ready = new();

    /// <inheritdoc cref="ClaimRows.Top"/>
    public ulong Top
    {
        get
        {
            using var rows = store.OpenSnapshot();
            return ClaimRows.Top(rows);
        }
    }

    public (Claim? Claim, Account Account) Find(string name)
    {
        using var rows = store.OpenSnapshot();
        return ClaimRows.Find(rows, name) is { } claim ? (claim, AccountRows.Get(rows, AccountId.OfDirectory(claim.Directory))) : default;
    }

    /// <inheritdoc cref="ClaimRows.List"/>
    public List<(Claim Claim, Account Account)> List(string after, int max)
    {
        using var rows = store.OpenSnapshot();
        return [.. ClaimRows.List(rows, after).Take(max).Select(one => (one, AccountRows.Get(rows, AccountId.OfDirectory(one.Directory))))];
    }

    /// <inheritdoc cref="ClaimRows.ListCopies"/>
    public List<Claim> ListCopies()
    {
        using var rows = store.OpenSnapshot();
        return ClaimRows.ListCopies(rows);
    }

    /// <summary>In the order of their names.</summary>
    public List<ClaimSnapshot> ListSnapshots()
    {
        using var rows = store.OpenSnapshot();
        return [.. ClaimSnapshot.List(rows).OrderBy(one => one.Name, StringComparer.Ordinal)];
    }

    public ClaimSnapshot? FindSnapshot(string name)
    {
        using var rows = store.OpenSnapshot();
        return ClaimSnapshot.Find(rows, name);
    }

    /// <summary>The name of the claim that has this directory; null unless it is ready.</summary>
    public string? FindReady(ulong directory)
    {
        // Taken before the rows are read, so that a claim which is removed meanwhile ends up in the discarded table.
        var ready = _ready;
        if (ready.TryGetValue(directory, out var name)) return name;

        using var rows = store.OpenSnapshot();
        return ClaimRows.Find(rows, directory) is { } claim && claim.IsReady() ? ready[directory] = claim.Name : null;
    }

    /// <summary>Call after a claim may have been removed.</summary>
    public void ForgetReady() => _ready = new();

    /// <summary>Makes the total less the free space equal the usage of a claim, also where the volume has less room left.</summary>
    /// <param name="space">Already limited by the quotas.</param>
    public FileSystemStatistics Describe(ulong directory, FileSystemStatistics space)
    {
        using var rows = store.OpenSnapshot();
        var (bytes, files, _) = AccountRows.Get(rows, AccountId.OfDirectory(directory));
        return space with
        {
            TotalBytes = bytes.Hard,
            FreeBytes = (long)Int128.Max(0, bytes.Hard - bytes.Used),
            TotalInodes = (long)files.Used + space.FreeInodes,
        };
    }
}
