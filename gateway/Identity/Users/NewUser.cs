namespace Gateway.Identity.Users;

/// <summary>A user to add. Missing values are chosen: a uid that was never used, and the group of the team (ADR 11).</summary>
/// <param name="Name">The user name.</param>
internal sealed record NewUser(string Name, string Password)
{
    /// <summary>The numeric user id. By default one that was never used.</summary>
    public uint? Uid { get; init; }

    public uint? Gid { get; init; }

    public IReadOnlyList<uint> Groups { get; init; } = [];

    public Role Role { get; init; }

    public override string ToString() => Name;
}
