using Gateway.Nfs.Rpc;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Exports;

/// <summary>How a caller proves who it is, the weakest first.</summary>
/// <remarks>Parsers read "a,b" as the union of two values, which must not be a third.</remarks>
internal enum ExportFlavor
{
    Sys = 1,
    Krb5 = 2,
    Krb5i = 4,
    Krb5p = 8,
}

/// <summary>What an export demands of a connection, the weakest first.</summary>
internal enum ExportTls
{
    Offered = 1,
    Required = 2,

    /// <summary>TLS with a certificate of the client's machine.</summary>
    Certificate = 4,
}

/// <summary>The flavors and the transport that an export demands of all its clients (ADR 50). Immutable.</summary>
internal sealed class ExportProtection(IEnumerable<ExportFlavor> flavors, ExportTls tls)
{
    public const string FlavorNames = "sys, krb5, krb5i, krb5p";
    public const string TlsNames = "offered, required, certificate";

    public static ExportProtection None { get; } = new([ExportFlavor.Sys], ExportTls.Offered);

    /// <summary>The weakest first.</summary>
    public IReadOnlyList<ExportFlavor> Flavors { get; } = [.. flavors.Distinct().Order()];

    public ExportTls Tls => tls;

    public bool NeedsTicket => !Flavors.Contains(ExportFlavor.Sys);

    public bool OffersKerberos => Flavors is not [ExportFlavor.Sys];

    /// <summary>True if AUTH_SYS in clear is refused.</summary>
    public bool Restricts => NeedsTicket || tls != ExportTls.Offered;

    public string FlavorText => string.Join(',', Flavors.Select(flavor => NameOf(flavor)));

    /// <summary>The options with which Linux meets it; empty if it needs none.</summary>
    public string MountOptions => ((NeedsTicket ? $"sec={NameOf(Flavors[0])}" : "") + tls switch
    {
        ExportTls.Offered => "",
        ExportTls.Required => ",xprtsec=tls",
        _ => ",xprtsec=mtls",
    }).TrimStart(',');

    public static string NameOf(Enum value) => value.ToString().ToLowerInvariant();

    /// <summary>Reads names with commas or colons between them.</summary>
    /// <exception cref="ExportException">One is unknown.</exception>
    public static ExportFlavor[] ParseFlavors(string text) =>
        [.. text.Split(',', ':').Select(name => Parse<ExportFlavor>(name.Trim(), FlavorNames)).Distinct()];

    /// <exception cref="ExportException">The name is unknown.</exception>
    public static ExportTls ParseTls(string text) => Parse<ExportTls>(text, TlsNames);

    /// <exception cref="ExportException">A value is unknown, or there is no flavor.</exception>
    public void Check()
    {
        if (Flavors.Count == 0 || !Flavors.All(Enum.IsDefined))
            throw new ExportException($"\"security\" must be a list with at least one of {FlavorNames}.");
        if (!Enum.IsDefined(tls)) throw new ExportException($"\"tls\" must be one of {TlsNames}.");
    }

    /// <summary>For MNT. Clients without a choice of their own take the first, so they stay with AUTH_SYS where it is allowed.</summary>
    public uint[] ListNumbers() => OffersKerberos
        ? [.. Flavors.Select(flavor => (uint)ToRpc(flavor))]
        : [(uint)RpcAuthFlavor.Sys, (uint)RpcAuthFlavor.None];

    public bool Accepts(RpcAuthFlavor flavor) => flavor == RpcAuthFlavor.None ? !NeedsTicket : Flavors.Any(own => ToRpc(own) == flavor);

    public bool Accepts(RpcContext call) => Accepts(call.Caller.Flavor) && tls switch
    {
        ExportTls.Offered => true,
        ExportTls.Required => call.Peer.UsesTls,
        _ => call.Peer.HasCertificate,
    };

    /// <summary>One line for each value that is not the default.</summary>
    public IEnumerable<string> Describe()
    {
        if (OffersKerberos) yield return $"security: {FlavorText}";
        if (tls != ExportTls.Offered) yield return $"tls: {NameOf(tls)}";
    }

    /// <summary>Names what this demands and the other does not.</summary>
    public IEnumerable<string> ListBeyond(ExportProtection other)
    {
        if (Flavors[0] > other.Flavors[0]) yield return other.NeedsTicket ? NameOf(Flavors[0]) : "a Kerberos ticket";
        if (tls > other.Tls) yield return tls == ExportTls.Required ? "TLS" : "a client certificate";
    }

    private static RpcAuthFlavor ToRpc(ExportFlavor flavor) => flavor switch
    {
        ExportFlavor.Sys => RpcAuthFlavor.Sys,
        ExportFlavor.Krb5 => RpcAuthFlavor.Krb5,
        ExportFlavor.Krb5i => RpcAuthFlavor.Krb5i,
        _ => RpcAuthFlavor.Krb5p,
    };

    private static T Parse<T>(string name, string names)
        where T : struct, Enum => Enum.GetNames<T>().Contains(name, StringComparer.OrdinalIgnoreCase)
        ? Enum.Parse<T>(name, ignoreCase: true)
        : throw new ExportException($"'{name}' is not one of {names}");
}
