using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>Chooses how much address space the rows get. It costs nothing, and a flush that fills the map runs again.</summary>
internal static class LmdbMap
{
    public const long BytesMax = 1L << 40;

    private const long BytesMin = 1L << 30;

    /// <summary>A map takes at most this part of the free addresses. Some kernels have 512 GiB in all, for 64 volumes.</summary>
    private const int Share = 16;

    /// <summary>MAP_PRIVATE, MAP_ANONYMOUS and MAP_NORESERVE.</summary>
    private const int AddressesOnly = 0x2 | 0x20 | 0x4000;

    public static long Choose()
    {
        var bytes = BytesMax;
        while (bytes > BytesMin && !HasAddresses(bytes * Share)) bytes /= 2;
        return bytes;
    }

    private static bool HasAddresses(long bytes)
    {
        var address = Libc.Map(0, (nuint)bytes, protection: 0, AddressesOnly, file: -1, offset: 0);
        return address != -1 && Libc.Unmap(address, (nuint)bytes) == 0;
    }
}
