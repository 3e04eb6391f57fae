using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Gateway.Identity.Users;
using Gateway.Telemetry.Audit;

namespace Gateway.Cluster.Records;

/// <summary>Key <c>administration</c>: what administrators have set through the API, beside users, exports and shares.</summary>
internal sealed record AdministrationRecord
{
    public const string Key = "administration";

    /// <summary>The size limit of each collection.</summary>
    public const int EntriesMax = 1000;

    /// <summary>The gids of named groups.</summary>
    public ImmutableDictionary<string, uint> Groups { get; init; } = [];

    /// <summary>Lower gids are not given to new groups.</summary>
    public uint NextGid { get; init; }

    /// <summary>The valid tokens of scripts, by name. The tokens themselves are not stored.</summary>
    public ImmutableDictionary<string, TokenRecord> Tokens { get; init; } = [];

    /// <summary>The ids of sessions that were logged out, with the time at which they expire.</summary>
    public ImmutableDictionary<string, DateTimeOffset> EndedSessions { get; init; } = [];

    /// <summary>The ids of silenced alerts, with the time at which each silence expires.</summary>
    public ImmutableDictionary<string, DateTimeOffset> Silences { get; init; } = [];

    /// <summary>Its password is encrypted.</summary>
    public MailSettings? Mail { get; init; }

    /// <summary>The URL, encrypted: it usually contains a secret.</summary>
    public string? Webhook { get; init; }

    /// <summary>Null lets the host of the URL decide. It is left out then, so that earlier versions can read the record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WebhookFormat? WebhookFormat { get; init; }

    /// <summary>Its key is encrypted.</summary>
    public SyslogTarget? Syslog { get; init; }

    public bool AuditsReads { get; init; }

    /// <summary>Left out while it is off, so that earlier versions can read the record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public FactorRule SecondFactor { get; init; }

    /// <summary>The roles of users and groups of the domain, by SID. Null for none, so that earlier versions can read the record.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableDictionary<string, DomainRole>? DomainRoles { get; init => field = value?.Count > 0 ? value : null; }

    /// <summary>The second factors of users of the domain, likewise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableDictionary<string, SecondFactor>? DomainFactors { get; init => field = value?.Count > 0 ? value : null; }

    public AdministrationRecord WithoutExpired(DateTimeOffset now) => this with
    {
        EndedSessions = EndedSessions.Where(session => session.Value > now).ToImmutableDictionary(),
        Silences = Silences.Where(silence => silence.Value > now).ToImmutableDictionary(),
    };
}

/// <param name="Name">At the time when the role was given. Only for display.</param>
internal sealed record DomainRole(string Name, bool IsGroup, Role Role);

/// <param name="Id">Random, and followed by the <see cref="TokenMaker"/>.</param>
internal sealed record TokenRecord(string Id, Role Role, DateTimeOffset Expires);

/// <param name="Server">The SMTP server, with a port unless that is 587.</param>
/// <param name="From">The sender's address.</param>
/// <param name="To">The recipients, separated by commas.</param>
/// <param name="User">The user name at the SMTP server.</param>
/// <param name="StartTls">False sends mail unencrypted, which is only allowed without a password.</param>
internal sealed record MailSettings(string Server, string From, string To, string User = "", string Password = "", bool StartTls = true)
{
    public const int UsualPort = 587;

    // The generated method would print the password too.
    public override string ToString() => Server;
}
