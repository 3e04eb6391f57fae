using System.Globalization;
using System.Runtime.InteropServices;
using Gateway.Identity.Users;

namespace Gateway.Settings;

/// <summary>The user who typed a command. This user owns what the command creates.</summary>
internal static partial class CallingPerson
{
    // 61184–65519 are systemd's users for services, 65534 is nobody, and 65535 was -1 when ids had 16 bits.
    private const uint MadeUpFirst = 61184;
    private const uint MadeUpLast = 65535;

    /// <summary>The user's uid; null when there is none: in a service, in a container, or for root without sudo.</summary>
    public static uint? Find(Func<string, string?> environment) => Find(GetEffectiveUser(), environment("SUDO_UID"));

    /// <param name="user">The effective uid of the process.</param>
    /// <param name="caller">The uid of the user who called sudo, from sudo's own variable.</param>
    internal static uint? Find(uint user, string? caller)
    {
        if (user == 0 && uint.TryParse(caller, NumberStyles.None, CultureInfo.InvariantCulture, out var uid)) user = uid;
        return user is >= UserDirectory.FirstUid and (< MadeUpFirst or > MadeUpLast) and < UserDirectory.IdsEnd ? user : null;
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetEffectiveUser();
}
