namespace Gateway.Network.Addresses;

/// <summary>
/// Recognizes the virtual machines of public clouds by their DMI strings. Their networks deliver only to addresses that the provider has
/// assigned to the machine, and ignore announcements.
/// </summary>
internal static class CloudSigns
{
    private static readonly (string File, string Start, string Cloud)[] Signs =
    [
        ("sys_vendor", "Amazon EC2", "Amazon EC2"),
        ("product_name", "Google Compute Engine", "Google Cloud"),
        ("chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77", "Microsoft Azure"),
        ("chassis_asset_tag", "OracleCloud.com", "Oracle Cloud"),
        ("sys_vendor", "DigitalOcean", "DigitalOcean"),
        ("product_name", "Alibaba Cloud ECS", "Alibaba Cloud"),
        ("sys_vendor", "Hetzner", "Hetzner Cloud"),
    ];

    /// <summary>The cloud whose network the device is connected to; null if none is known.</summary>
    /// <param name="sysfs">Where sysfs is mounted.</param>
    public static string? Find(string sysfs, string device, byte[] hardwareAddress)
    {
        // A bridge, veth or tunnel is a network of the administrator's own, in a cloud too. The hardware address shows that sysfs
        // belongs to this network namespace.
        var directory = Path.Combine(sysfs, "class", "net", device);
        var shown = Read(Path.Combine(directory, "address")).Replace(":", "", StringComparison.Ordinal);
        if (!Path.Exists(Path.Combine(directory, "device")) || shown != Convert.ToHexStringLower(hardwareAddress)) return null;

        return Signs.FirstOrDefault(
            sign => Read(Path.Combine(sysfs, "class", "dmi", "id", sign.File)).StartsWith(sign.Start, StringComparison.Ordinal)).Cloud;
    }

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path).Trim();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Many machines have no DMI, and containers may hide it.
            return "";
        }
    }
}
