namespace Gateway.Administration.Operations.Sharing;

/// <summary>A share whose list does not limit what is in it (ADR 56).</summary>
/// <param name="Share">The name of the share.</param>
/// <param name="Wider">
/// The first twenty files and directories that give somebody more than the ACL of the share. What is in them does not count.
/// </param>
/// <param name="WiderCount">The number of all of those. What is in them does not count.</param>
/// <param name="IsComplete">False if the search took too long, so there may be more.</param>
/// <param name="Warnings">Who else would be affected: the owner of its directory, and the shares and exports in it.</param>
internal sealed record UnenforcedShare(
    string Share, IReadOnlyList<WiderPath> Wider, long WiderCount, bool IsComplete, IReadOnlyList<string> Warnings);

/// <param name="Who">The first user or group that gets more there.</param>
internal sealed record WiderPath(string Path, string Who);

internal sealed record UnenforcedShares(IReadOnlyList<UnenforcedShare> Items);
