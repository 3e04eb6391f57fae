using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Settings;

namespace Gateway.Hosting.Serving;

/// <summary>Builds the shell commands with which clients mount exports and shares.</summary>
internal static partial class MountCommand
{
    /// <summary>Goes with commands that <see cref="SharesLocks">share locks</see>.</summary>
    public const string LockHint = "On a machine that runs a gateway, add the option nolock.";

    /// <summary>The kernel of the server's own machine cannot take locks here (ADR 4).</summary>
    public static bool SharesLocks(HostPort place, bool hasPortmap) => hasPortmap && !IsLocal(place);

    /// <summary>Mounts over NFS. Without a port mapper, the command names the ports, and locks are local to each client.</summary>
    /// <param name="hasPortmap">A port mapper on the gateway's machine leads to the gateway.</param>
    public static string Nfs(HostPort place, string path, bool hasPortmap, IEnumerable<ProtectedExport>? needs = null)
    {
        if (SharesLocks(place, hasPortmap)) return $"mount -t nfs -o vers=3{Ending(place, path, needs)}";

        var protocol = IsIPv6(place.Host) ? "tcp6" : "tcp";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"mount -t nfs -o vers=3,proto={protocol},port={place.Port},mountport={place.Port},nolock{Ending(place, path, needs)}");
    }

    /// <summary>True if only the server's own machine can mount there.</summary>
    public static bool IsLocal(HostPort place) =>
        place.Host == "localhost" || (IPAddress.TryParse(place.Host, out var address) && IPAddress.IsLoopback(address));

    public static IReadOnlyList<ProtectedExport> ListProtected(FileServer server, string volume) =>
    [
        .. from export in server.Options.Exports
           let protection = export.Protection()
           where export.Volume == volume && protection.Restricts
           let host = protection.NeedsTicket && server.NamesInDomain is [var name, ..] ? name : null
           select new ProtectedExport(export.Path, protection.MountOptions, host),
    ];

    /// <summary>Mounts over SMB from Linux. Without a user, the client logs on with its Kerberos ticket.</summary>
    public static string Smb(HostPort place, string share, string? user)
    {
        var port = place.Port == SmbOptions.StandardPort ? "" : string.Create(CultureInfo.InvariantCulture, $",port={place.Port}");
        var options = user is null ? $"vers=3.1.1,sec=krb5,cruid=$UID{port}" : Word($"vers=3.1.1,username={user}{port}");
        return $"{(user is null ? "sudo " : "")}mount -t cifs -o {options} {Word($"//{place.Host}/{share}")} /mnt";
    }

    /// <summary>Maps a share to a drive, for the command prompt of Windows.</summary>
    public static string Windows(HostPort place, string share, string? user)
    {
        // A colon is not possible in \\server\share. Windows understands this name as the address, without a query.
        var host = IsIPv6(place.Host) ? place.Host.Replace(':', '-') + ".ipv6-literal.net" : place.Host;
        var port = place.Port == SmbOptions.StandardPort ? "" : string.Create(CultureInfo.InvariantCulture, $" /TCPPORT:{place.Port}");
        var quote = PlainWord().IsMatch(share) ? "" : "\"";
        var account = user is null ? "" : PlainWord().IsMatch(user) ? $" /user:{user}" : $" /user:\"{user}\"";
        return $@"net use Z: {quote}\\{host}\{share}{quote}{account}{port}";
    }

    /// <summary>The address of a share for the Finder of macOS.</summary>
    public static string Finder(HostPort place, string share, string? user)
    {
        var port = place.Port == SmbOptions.StandardPort ? "" : string.Create(CultureInfo.InvariantCulture, $":{place.Port}");
        return $"smb://{(user is null ? "" : $"{Uri.EscapeDataString(user)}@")}{Bracketed(place.Host)}{port}/{Uri.EscapeDataString(share)}";
    }

    /// <summary>Puts brackets around an IPv6 address, so that a colon may follow.</summary>
    public static string Bracketed(string host) => IsIPv6(host) ? $"[{host}]" : host;

    /// <summary>Quotes the text if a shell would not take it as one word.</summary>
    public static string Word(string text) => PlainWord().IsMatch(text) ? text : ShellWord.Quote(text);

    private static string Ending(HostPort place, string path, IEnumerable<ProtectedExport>? needs)
    {
        var need = needs?.FirstOrDefault(export => export.Path == path);
        return $"{(need is null ? "" : ",")}{need?.MountOptions} {Word($"{need?.Host ?? Bracketed(place.Host)}:{path}")} /mnt";
    }

    private static bool IsIPv6(string host) => host.Contains(':', StringComparison.Ordinal);

    // Unquoted brackets are safe: a shell leaves them as they are unless a file matches the pattern.
    [GeneratedRegex(@"^[\w@%+=:,./\[\]-]+\z")]
    private static partial Regex PlainWord();
}
