using System.Text;

namespace Gateway.Identity.Kerberos;

/// <summary>A call of the library has failed. Must be created on the thread of that call, which has the detailed message.</summary>
internal sealed class GssException(uint major, int minor) : Exception(Describe(major, minor))
{
    public const int FirstKerberosError = -1765328384;

    public int Minor { get; } = minor;

    /// <summary>The error code of RFC 4120 7.5.9, if it is one.</summary>
    public long KerberosError => (long)Minor - FirstKerberosError;

    /// <summary>The token that tells the peer; may be empty.</summary>
    public byte[] Reply { get; init; } = [];

    public static void ThrowIfFailed(uint major, int minor)
    {
        if (major != 0) throw new GssException(major, minor);
    }

    private static string Describe(uint major, int minor)
    {
        var more = 0u;
        var (status, type) = minor == 0 ? (major, 1) : (unchecked((uint)minor), 2);
        return GssApi.DisplayStatus(out _, status, type, 0, ref more, out var text) == 0
            ? Encoding.UTF8.GetString(text.Take())
            : $"GSS-API error {major:x}/{minor}";
    }
}
