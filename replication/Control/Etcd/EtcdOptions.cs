namespace Gateway.Replication.Control.Etcd;

/// <summary>Where etcd is, and how to connect to it.</summary>
public sealed record EtcdOptions
{
    /// <summary>The addresses of its members, <c>http</c> or <c>https</c>. One member is enough.</summary>
    public required IReadOnlyList<Uri> Endpoints { get; init; }

    /// <summary>File with the certificates of the trusted authorities, PEM; those of the system when null.</summary>
    public string? AuthorityFile { get; init; }

    /// <summary>File with this process's certificate and the intermediate ones, PEM; null for none.</summary>
    public string? CertificateFile { get; init; }

    /// <summary>File with the certificate's private key, PEM.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Every new connection reads certificate and key again, so they can be renewed. No intermediate ones are sent.</summary>
    public bool RereadsCertificate { get; init; }

    /// <summary>Null when etcd needs none.</summary>
    public EtcdCredentials? Credentials { get; init; }

    /// <summary>How long one member may take to accept a connection.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long one member may take to answer.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a call is repeated at other members, if that is safe. etcd needs a second or two to elect a new leader.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// If set, a call that has waited this long is also sent to the next member, and a change is sent only to a member that has just
    /// answered a read. Neither a dead member nor a dead leader then costs <see cref="AttemptTimeout"/>.
    /// </summary>
    public TimeSpan? HedgeDelay { get; init; }

    /// <summary>Whether a member that fails gets a warning in the log.</summary>
    public bool LogsSkippedMembers { get; init; } = true;

    /// <summary>A <see cref="HedgeDelay"/> that a healthy member on a local network stays below.</summary>
    public static TimeSpan UsualHedgeDelay { get; } = TimeSpan.FromMilliseconds(100);
}

/// <summary>A user that etcd knows.</summary>
public sealed record EtcdCredentials(string User, string Password)
{
    // The text that the compiler generates contains the password.
    public override string ToString() => User;
}
