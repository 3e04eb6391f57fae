using Gateway.Replication.Disks;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

/// <summary>Nodes from a text such as "a1 a2 b:down". The first letter of a name is its host. With "Ssd" or "Hdd" in it, the kind is known.</summary>
internal static class Maps
{
    public const long FreeBytes = 1L << 30;

    public static NodeMap Of(string nodes) => new(Tiers.Assign([.. nodes.Split(' ').Select(node => node.Split(':')).Select(node => FactsOf(node[0], node.ElementAtOrDefault(1)))]));

    private static DiskKind KindOf(string name) => Enum.GetValues<DiskKind>().FirstOrDefault(kind => name.Contains($"{kind}", StringComparison.Ordinal));

    private static NodeFacts FactsOf(string name, string? state) => new(
        new StorageNode(name, name[..1]) { State = Enum.TryParse<StorageState>(state, ignoreCase: true, out var storage) ? storage : default, Kind = KindOf(name) },
        Enum.TryParse<Presence>(state, ignoreCase: true, out var presence) ? presence : default)
    {
        FreeBytes = state == "full" ? 0 : KindOf(name) == DiskKind.Hdd ? 100 * FreeBytes : FreeBytes,
        TotalBytes = FreeBytes,
    };
}
