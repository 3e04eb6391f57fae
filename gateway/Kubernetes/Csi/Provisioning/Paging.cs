using Grpc.Core;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>Cuts a list over all volumes into pages. A token names the last entry, so it stays valid when entries come and go.</summary>
internal static class Paging
{
    private const string Prefix = "after:";

    /// <param name="volumes">In order.</param>
    /// <param name="list">The entries of a volume whose names follow the given one, in order.</param>
    /// <returns>The token is empty on the last page.</returns>
    public static async Task<(List<T> Entries, string Next)> ReadAsync<T>(
        int entriesMax, string token, IEnumerable<string> volumes, Func<string, string, IAsyncEnumerable<(string Name, T Entry)>> list)
    {
        if (entriesMax < 0) throw CsiErrors.Invalid("max_entries must not be negative");

        var start = Parse(token);
        var (entries, last) = (new List<T>(), start);
        foreach (var volume in volumes.Where(one => string.CompareOrdinal(one, start.Volume) >= 0))
        {
            await foreach (var (name, entry) in list(volume, volume == start.Volume ? start.Name : ""))
            {
                if (entriesMax > 0 && entries.Count == entriesMax) return (entries, Prefix + last.VolumeId);
                entries.Add(entry);
                last = new ObjectId(volume, name);
            }
        }

        return (entries, "");
    }

    private static ObjectId Parse(string token) =>
        token.Length == 0 ? new ObjectId("", "")
        : token.StartsWith(Prefix, StringComparison.Ordinal) && ObjectId.OfClaim(token[Prefix.Length..]) is { } id ? id
        : throw CsiErrors.Of(StatusCode.Aborted, "the starting_token is not one of this driver; list again from the beginning");
}
