using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Tables;
using Gateway.Network.Sockets;

namespace Gateway.Administration.Operations.Claims;

/// <summary>What a claim is created with.</summary>
/// <param name="SizeBytes">The hard limit of its quota.</param>
/// <param name="MaxFiles">The limit on files and directories; 0 for none.</param>
/// <param name="Mode">The mode of its directory, in octal. A copy has that of its source.</param>
/// <param name="Uid">The owner of its directory. A copy has that of its source.</param>
/// <param name="Gid">The group of its directory. A copy has that of its source.</param>
/// <param name="Archives">Keep the files when the claim is removed.</param>
/// <param name="Server">The host, with an optional port, that the CSI driver tells machines to mount.</param>
/// <param name="FromClaim">A claim of the same volume to copy.</param>
/// <param name="FromSnapshot">A claim snapshot of the same volume to copy.</param>
internal sealed record ClaimSettings(
    long SizeBytes, long MaxFiles = 0, string Mode = ClaimSettings.DefaultMode, uint Uid = 0, uint Gid = 0, bool Archives = false,
    string? Server = null, string? FromClaim = null, string? FromSnapshot = null)
{
    /// <summary>Pods run as any user.</summary>
    public const string DefaultMode = "0777";

    private const int ServerLengthMax = 260;

    public static ClaimSettings Of(ClaimTerms terms, QuotaLimits limits) => new(
        limits.HardBytes, limits.HardFiles, Convert.ToString(terms.Mode, 8).PadLeft(4, '0'), terms.Uid, terms.Gid, terms.Archives,
        terms.Server, terms.FromClaim, terms.FromSnapshot);

    /// <exception cref="OperationException">A setting is not valid.</exception>
    public ClaimTerms ToTerms()
    {
        new ClaimChange(SizeBytes, MaxFiles).Check();
        if (Mode.Length is 0 or > 4 || Mode.AsSpan().ContainsAnyExceptInRange('0', '7'))
            throw OperationException.Invalid($"'{Mode}' is not a mode: use up to four octal digits, such as 0770");
        if (Math.Max(Uid, Gid) == uint.MaxValue) throw OperationException.Invalid($"{uint.MaxValue} is not a valid uid or gid");
        if (Server is not null && (Server.Length > ServerLengthMax || !HostPort.TryParse(Server, portMissing: 1, out _)))
            throw OperationException.Invalid($"the server '{Server}' is not a host name or address with an optional port");
        if (FromClaim is not null && FromSnapshot is not null) throw OperationException.Invalid("a claim can have only one source");
        if ((FromClaim ?? FromSnapshot) is { } source) ClaimName.Require(source);
        return new ClaimTerms(Convert.ToUInt32(Mode, 8), Uid, Gid, Archives, Server, FromClaim, FromSnapshot);
    }
}

/// <summary>New limits of a claim. Those that are null stay.</summary>
/// <param name="SizeBytes">The new size, at least the current one. Unchanged if null.</param>
/// <param name="MaxFiles">The new limit on files and directories; 0 for none. Unchanged if null.</param>
internal sealed record ClaimChange(long? SizeBytes = null, long? MaxFiles = null)
{
    public void Check()
    {
        if (SizeBytes <= 0) throw OperationException.Invalid("the size of a claim must be more than 0");
        if (MaxFiles < 0) throw OperationException.Invalid("the limit on files must not be negative");
    }
}
