namespace Gateway.FileSystem.Tables;

/// <summary>The row of a claim (ADR 48). Its limits are those of its quota. The names of the properties are stored.</summary>
/// <param name="Directory">The inode of <c>/claims/NAME</c>.</param>
internal sealed record Claim(string Name, ulong Directory, ClaimTerms Terms, ClaimStage Stage)
{
    /// <summary>Why the source could not be copied.</summary>
    public ClaimFailure? Failure { get; init; }

    public bool IsReady() => Stage == ClaimStage.Done && Failure is null;
}

/// <summary>What a claim was created with. It never changes, so a repeated request can be told from a different one.</summary>
/// <param name="Mode">With the owner and the group, of the directory. A copy gets those of its source instead.</param>
/// <param name="Archives">Removing the claim keeps its files.</param>
/// <param name="Server">Where machines mount it. Only stored.</param>
internal sealed record ClaimTerms(
    uint Mode, uint Uid = 0, uint Gid = 0, bool Archives = false, string? Server = null, string? FromClaim = null,
    string? FromSnapshot = null)
{
    public bool HasSource() => (FromClaim ?? FromSnapshot) is not null;
}

internal sealed record ClaimFailure(ErrorCode Code, string Message);

internal enum ClaimStage
{
    Copying,

    /// <summary>The copy has ended, but its temporary snapshot may still exist.</summary>
    Copied,

    Done,
}
