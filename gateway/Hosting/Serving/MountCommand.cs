using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Hosting.Serving;

/// <summary>Builds the shell commands with which clients mount exports and shares.</summary>
internal static partial class MountCommand
{
    public const int NfsPort = 2049;

    /// <summary>Goes with commands of version 3 that <see cref="SharesLocks">share locks</see>.</summary>
    public const string LockHint = "On a machine that runs a gateway, add the option nolock.";

    /// <summary>The kernel of the server's own machine cannot take locks here (ADR 4).</summary>
    public static bool SharesLocks(HostPort place, bool hasPortmap) => hasPortmap && !IsLocal(place);

    /// <summary>Mounts over NFS. With version 3 and no port mapper, the command names the ports, and locks stay on each client.</summary>
    /// <param name="hasPortmap">A port mapper on the gateway's machine leads to the gateway.</param>
    /// <param name="nfs4">From <see cref="ListNfs4"/>. Their commands name no version, so that a client takes its newest.</param>
    public static string Nfs(
        HostPort place, string path, bool hasPortmap, IEnumerable<ProtectedExport>? needs = null, IEnumerable<string>? nfs4 = null)
    {
        var need = needs?.FirstOrDefault(export => export.Path == path);
        var basic = nfs4?.Contains(path) == true ? OptionsOfNfs4(place) : OptionsOfNfs3(place, hasPortmap);
        var options = $"{basic},{need?.MountOptions}".Trim(',');
        return $"mount -t nfs {(options.Length == 0 ? "" : $"-o {options} ")}{Word($"{need?.Host ?? Bracketed(place.Host)}:{path}")} /mnt";
    }

    /// <summary>
    /// The exports of a volume that version 4 is sure to reach; null while that is off. On the way to one below another, the client needs
    /// the flavor of the outer export, and the right to pass its directories.
    /// </summary>
    public static IReadOnlyList<string>? ListNfs4(FileServer server, string volume)
    {
        if (!server.Nfs4.IsOn) return null;

        var all = server.Options.Exports.Select(export => ExportPath.Normalize(export.Path)).ToHashSet();
        return [.. server.PathsOf(volume).Where(path => !HasParentIn(all, ExportPath.Normalize(path)))];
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

    private static string OptionsOfNfs4(HostPort place) =>
        place.Port == NfsPort ? "" : string.Create(CultureInfo.InvariantCulture, $"port={place.Port}");

    private static string OptionsOfNfs3(HostPort place, bool hasPortmap) => SharesLocks(place, hasPortmap) ? "vers=3" : string.Create(
        CultureInfo.InvariantCulture,
        $"vers=3,proto={(IsIPv6(place.Host) ? "tcp6" : "tcp")},port={place.Port},mountport={place.Port},nolock");

    private static bool HasParentIn(HashSet<string> paths, string path) =>
        Path.GetDirectoryName(path) is { } parent && (paths.Contains(parent) || HasParentIn(paths, parent));

    private static bool IsIPv6(string host) => host.Contains(':', StringComparison.Ordinal);

    // Unquoted brackets are safe: a shell leaves them as they are unless a file matches the pattern.
    [GeneratedRegex(@"^[\w@%+=:,./\[\]-]+\z")]
    private static partial Regex PlainWord();
}
