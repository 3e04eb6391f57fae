namespace Gateway.Replication.Owner;

/// <summary>The last damage that a gateway has found in its rows of a volume.</summary>
/// <param name="At">When it was found.</param>
/// <param name="IsKept">
/// The rows could not be rebuilt from the nodes, so the former ones are used again. Some may differ from what was written.
/// </param>
public sealed record RowDamage(DateTimeOffset At, bool IsKept);
