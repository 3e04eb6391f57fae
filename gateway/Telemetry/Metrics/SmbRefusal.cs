namespace Gateway.Telemetry.Metrics;

/// <summary>Why a message of a logged-on user was refused.</summary>
internal enum SmbRefusal
{
    /// <summary>Not signed, although the session requires it.</summary>
    Unsigned,

    /// <summary>Not encrypted, although the session or tree requires it.</summary>
    Unencrypted,

    /// <summary>Signed with another key, or modified in transit.</summary>
    WrongSignature,

    /// <summary>Encrypted with another key, or modified in transit.</summary>
    WrongSeal,

    /// <summary>Signed or encrypted correctly, but with a message id that was used before or not granted.</summary>
    Replayed,

    /// <summary>The negotiated values are not those that the client offered, so they were modified in transit.</summary>
    Downgraded,
}
