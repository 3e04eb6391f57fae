namespace Gateway.FileSystem;

/// <summary>Where a request came from, for the audit trail.</summary>
/// <param name="Protocol">"NFS", "SMB" or "HTTP".</param>
/// <param name="User">Null if the protocol knows only a uid.</param>
public sealed record Origin(string Protocol, string? User, string Address)
{
    /// <summary>For an open that was restored after a takeover, and whose client has not reconnected.</summary>
    public static Origin Unknown { get; } = new("", null, "");
}
