using System.Globalization;
using System.Text.RegularExpressions;
using Gateway.Settings;
using Gateway.Sockets;

namespace Gateway.Hosting;

/// <summary>Builds the shell commands with which clients mount exports and shares.</summary>
internal static partial class MountCommand
{
    /// <summary>Mounts over NFS without a port mapper. This always works, but locks are local to each client.</summary>
    public static string Nfs(HostPort place, string path)
    {
        var protocol = IsIPv6(place.Host) ? "tcp6" : "tcp";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"mount -t nfs -o vers=3,proto={protocol},port={place.Port},mountport={place.Port},nolock {Source(place, path)} /mnt");
    }

    /// <summary>
    /// Mounts over NFS with locks that are valid between clients. Needs a port mapper on the gateway's machine that knows the
    /// gateway.
    /// </summary>
    public static string NfsWithLocks(HostPort place, string path) => $"mount -t nfs -o vers=3 {Source(place, path)} /mnt";

    /// <summary>Mounts over SMB from Linux.</summary>
    public static string Smb(HostPort place, string share, string user)
    {
        var port = place.Port == SmbOptions.StandardPort ? "" : string.Create(CultureInfo.InvariantCulture, $",port={place.Port}");
        return $"mount -t cifs -o {Word($"vers=3.1.1,username={user}{port}")} {Word($"//{place.Host}/{share}")} /mnt";
    }

    /// <summary>Maps a share to a drive, for the command prompt of Windows.</summary>
    public static string Windows(HostPort place, string share, string user)
    {
        // A colon is not possible in \\server\share. Windows understands this name as the address, without a query.
        var host = IsIPv6(place.Host) ? place.Host.Replace(':', '-') + ".ipv6-literal.net" : place.Host;
        var port = place.Port == SmbOptions.StandardPort ? "" : string.Create(CultureInfo.InvariantCulture, $" /TCPPORT:{place.Port}");
        var (outer, inner) = (PlainWord().IsMatch(share) ? "" : "\"", PlainWord().IsMatch(user) ? "" : "\"");
        return $@"net use Z: {outer}\\{host}\{share}{outer} /user:{inner}{user}{inner}{port}";
    }

    /// <summary>The address of a share for the Finder of macOS.</summary>
    public static string Finder(HostPort place, string share, string user)
    {
        var port = place.Port == SmbOptions.StandardPort ? "" : string.Create(CultureInfo.InvariantCulture, $":{place.Port}");
        return $"smb://{Uri.EscapeDataString(user)}@{Bracketed(place.Host)}{port}/{Uri.EscapeDataString(share)}";
    }

    /// <summary>Puts brackets around an IPv6 address, so that a colon may follow.</summary>
    public static string Bracketed(string host) => IsIPv6(host) ? $"[{host}]" : host;

    /// <summary>Quotes the text if a shell would not take it as one word.</summary>
    public static string Word(string text) =>
        PlainWord().IsMatch(text) ? text : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Source(HostPort place, string path) => Word($"{Bracketed(place.Host)}:{path}");

    private static bool IsIPv6(string host) => host.Contains(':', StringComparison.Ordinal);

    // Unquoted brackets are safe: a shell leaves them as they are unless a file matches the pattern.
    [GeneratedRegex(@"^[\w@%+=:,./\[\]-]+\z")]
    private static partial Regex PlainWord();
}
