using System.Text.Json.Serialization;
using Gateway.FileSystem;

namespace Gateway.Nfs.Exports;

/// <summary>One exported directory, as configured.</summary>
internal sealed record ExportOptions
{
    /// <summary>The path that clients mount, such as /files. Clients may mount directories below it too.</summary>
    public string Path { get; init; } = "";

    /// <summary>The name of the volume.</summary>
    public string Volume { get; init; } = "";

    /// <summary>The exported directory of the volume, without a leading slash. Empty for its root.</summary>
    public string Directory { get; init; } = "";

    /// <summary>The clients that may mount. The first entry that matches the client applies. All others are refused.</summary>
    public IReadOnlyList<ExportClientOptions> Clients { get; init; } = [];

    /// <summary>The flavors that clients may use. Absent for sys alone. A change that omits it keeps it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ExportFlavor>? Security { get; init; }

    /// <summary>Whether clients need TLS, or TLS with a certificate. Absent for offered. A change that omits it keeps it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ExportTls? Tls { get; init; }

    public ExportProtection Protection() => new(Security ?? [ExportFlavor.Sys], Tls ?? ExportTls.Offered);

    /// <summary>Older gateways cannot read the fields of the protection, so they are stored only where they matter.</summary>
    public ExportOptions WithoutDefaults() =>
        this with { Security = Security is [ExportFlavor.Sys] ? null : Security, Tls = Tls == ExportTls.Offered ? null : Tls };

    /// <summary>True when clients mount this export by the path, however many slashes it is written with.</summary>
    public bool IsAt(string path) => ExportPath.Normalize(Path) == ExportPath.Normalize(path);

    /// <summary>True when this is the export of a volume that the configuration does not mention.</summary>
    public bool IsDefault() =>
        Default(Volume) is var named && WithoutDefaults() with { Clients = named.Clients } == named && Clients.SequenceEqual(named.Clients);

    /// <summary>
    /// The export of a new volume: read and write for this machine and private networks, and root stays root. AUTH_SYS trusts the user ids
    /// that clients send, so nothing is exported to public addresses by default.
    /// </summary>
    public static ExportOptions Default(string volume) => new()
    {
        Path = "/" + volume,
        Volume = volume,
        Clients = [.. AddressRange.PrivateNetworks.Select(range => new ExportClientOptions { Match = range })],
    };
}

/// <summary>Selects the requests that run as the anonymous user.</summary>
internal enum Squash
{
    /// <summary>Only requests without credentials.</summary>
    None,

    /// <summary>Requests of user 0. Group 0 is replaced for all users.</summary>
    Root,

    /// <summary>All requests.</summary>
    All,
}

/// <summary>The clients that may use an export, and their identity mapping.</summary>
internal sealed record ExportClientOptions
{
    /// <summary>An address, a network such as 10.0.0.0/8, or * for all clients.</summary>
    public string Match { get; init; } = "";

    /// <summary>These clients cannot change anything.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>Which users are mapped to the anonymous user.</summary>
    public Squash Squash { get; init; }

    /// <summary>The uid of the anonymous user.</summary>
    public uint AnonymousUserId { get; init; } = Caller.Nobody;

    /// <summary>The gid of the anonymous user.</summary>
    public uint AnonymousGroupId { get; init; } = Caller.Nobody;

    /// <summary>Refuses calls from ports 1024 and above, which any user of the client machine may use.</summary>
    public bool PrivilegedPortsOnly { get; init; }

    /// <summary>True if it matches only the gateway's own machine.</summary>
    public bool IsLocal() => AddressRange.ParseStored(Match).IsLoopback;
}
