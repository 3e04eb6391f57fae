using System.Text.Json.Serialization;
using Gateway.Network.Sockets;
using Gateway.Smb;

namespace Gateway.Settings;

/// <summary>The SMB options of a gateway.</summary>
internal sealed record SmbOptions
{
    public static int StandardPort => PortUse.Smb.UsualPort;

    /// <summary>The port that is used when the standard port cannot be.</summary>
    public const int SparePort = 4450;

    /// <summary>Null: the standard port when the process may use it and it is free, otherwise the spare one. 0: no SMB.</summary>
    public int? Port { get; init; }

    public IReadOnlyList<ShareOptions> Shares { get; init; } = [];

    public bool SigningRequired { get; init; } = true;

    public EncryptionPolicy Encryption { get; init; }

    /// <inheritdoc cref="SmbServerOptions.OffersChannels"/>
    public bool OffersChannels { get; init; } = true;

    public bool AllowsAnonymousList { get; init; }

    /// <summary>Offers FSCTL_SMBTORTURE, which only test suites need.</summary>
    public bool OffersTestControls { get; init; }
}

/// <summary>One shared directory, as configured.</summary>
internal sealed record ShareOptions
{
    /// <summary>The name that clients connect to.</summary>
    public string Name { get; init; } = "";

    public string Volume { get; init; } = GatewayOptions.FirstVolume;

    /// <summary>The share of a volume that the configuration does not mention. It has the volume's name.</summary>
    public static ShareOptions Default(string volume) => new() { Name = volume, Volume = volume };

    /// <summary>Whether the share equals the one that a volume gets without any configuration.</summary>
    public bool IsDefault() => Comment.Length == 0 && GivesTheSameAs(Default(Volume));

    /// <summary>Whether clients get the same from both shares. The comment is ignored.</summary>
    public bool GivesTheSameAs(ShareOptions other) =>
        this with { Comment = other.Comment, Hide = other.Hide } == other && Hide.SequenceEqual(other.Hide);

    /// <summary>The shared directory of the volume. Empty for its root.</summary>
    public string Directory { get; init; } = "";

    /// <summary>Shown in the list of shares.</summary>
    public string Comment { get; init; } = "";

    /// <summary>Clients cannot change anything.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>Only encrypted requests are accepted.</summary>
    public bool Encrypt { get; init; }

    /// <summary>Writes are acknowledged before they are durable. A flush makes them durable.</summary>
    public bool WriteBack { get; init; }

    /// <summary>Open files survive a failover if the client asks for it. Not with <c>writeBack</c>.</summary>
    public bool Continuous { get; init; }

    /// <summary>Names that match one of these patterns are shown as hidden files.</summary>
    public IReadOnlyList<string> Hide { get; init; } = [];

    /// <summary>Files can have named streams.</summary>
    public bool Streams { get; init; } = true;

    /// <summary>The server follows symbolic links that stay within the share.</summary>
    public bool FollowLinks { get; init; } = true;

    /// <summary>Listings show only what the user can read.</summary>
    public bool AccessBased { get; init; }

    /// <summary>ACLs keep the auto-inherited flag even if the client does not request it (MS-DTYP 2.5.3.4.2).</summary>
    public bool KeepInherited { get; init; }

    /// <summary>macOS clients get Apple's SMB extensions.</summary>
    public bool MacOS { get; init; } = true;

    /// <summary>macOS can set permission bits. It then applies its umask to everything that it creates.</summary>
    public bool MacModes { get; init; }

    /// <summary>Users pass through directories regardless of their Windows ACLs, as on Windows.</summary>
    public bool BypassTraverse { get; init; }

    /// <summary>macOS can use the share for Time Machine backups.</summary>
    public bool TimeMachine { get; init; } = true;

    /// <summary>Clients without a password may read, as far as the permissions of the files allow.</summary>
    public bool Guest { get; init; }

    /// <summary>They may also write.</summary>
    public bool GuestWrite { get; init; }

    /// <summary>
    /// Clients without a password may only add files. Absent if false. Not together with guest or guestWrite; a change of guestWrite clears
    /// it.
    /// </summary>
    /// <remarks>Written only if it is set, because earlier versions refuse unknown fields.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool GuestWriteOnly { get; init; }

    /// <summary>Each user gets a private subdirectory, and sees only that.</summary>
    public bool PerUser { get; init; }

    /// <summary>The limit in bytes of each user's subdirectory. 0 is no limit.</summary>
    public long UserQuota { get; init; }
}
