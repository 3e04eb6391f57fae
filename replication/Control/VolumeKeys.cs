namespace Gateway.Replication.Control;

/// <summary>
/// Keys in the control plane that say which gateways serve volumes. They help to decide which gateway tries to own a volume, but
/// grant no ownership.
/// </summary>
internal static class VolumeKeys
{
    /// <summary>Prefix of the keys that disappear when their gateway is gone.</summary>
    public const string Alive = "alive/";

    public const string Owners = Alive + "volumes/";

    public const string Placements = "placement/";

    /// <summary>Key of the gateway that is wanted to own the volume: <c>Placement</c>.</summary>
    public static string PlacementOf(string volume) => Placements + volume;

    /// <summary>Key of the gateway that serves the volume: <c>OwnerPresence</c>.</summary>
    public static string OwnerOf(string volume) => Owners + volume;

    /// <summary>Key of a gateway that stands by for the volume: <c>StandbyPresence</c>.</summary>
    public static string StandbyOf(string volume, string gateway) => StandbysOf(volume) + gateway;

    public static string StandbysOf(string volume) => $"{Alive}standbys/{volume}/";

    public static bool IsOwner(string key) => key.StartsWith(Owners, StringComparison.Ordinal);
}
