using Gateway.FileSystem.Security;

namespace Gateway.Administration.Operations.Grants;

/// <summary>The effects that a change of a list would have.</summary>
internal sealed record AccessPreview
{
    /// <summary>Who would get more or less on the file or directory itself.</summary>
    public IReadOnlyList<AccessShift> Shifts { get; init; } = [];

    /// <summary>The first twenty of those.</summary>
    public IReadOnlyList<string> OwnLists { get; init; } = [];

    /// <summary>The number of files and directories below that would lose their own ACL. What is in them does not count.</summary>
    public long OwnListCount { get; init; }

    /// <summary>False if the search took too long, so there may be more own ACLs.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>The shares of this directory, whose list would be replaced.</summary>
    public IReadOnlyList<string> Shares { get; init; } = [];

    /// <summary>The restrictions of the share that would be removed.</summary>
    public IReadOnlyList<string> Removed { get; init; } = [];

    /// <summary>Reasons why it may not work as intended.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>It does more than was named, so a program that can ask its user should.</summary>
    public bool NeedsConsent => OwnListCount > 0 || !IsComplete || Shares.Count > 0 || Shifts.Any(shift => !shift.IsNamed);
}

/// <param name="Name">The user or group, as a change takes it.</param>
/// <param name="From">What they may do now.</param>
/// <param name="To">What they could do afterwards.</param>
/// <param name="IsNamed">The change names this user or group.</param>
internal sealed record AccessShift(string Name, AccessLevel From, AccessLevel To, bool IsNamed);
