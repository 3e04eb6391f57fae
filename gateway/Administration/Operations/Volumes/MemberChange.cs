namespace Gateway.Administration.Operations.Volumes;

/// <summary>A change of a volume's members.</summary>
/// <param name="Joins">The node to add. Empty for none.</param>
/// <param name="Address">The address of the node to add, unless the cluster knows it.</param>
/// <param name="Witness">The new node votes but stores no content.</param>
/// <param name="Leaves">The node to remove. Together with <c>joins</c>, it is replaced. Empty for none.</param>
/// <param name="Cancels">Cancel the change in progress.</param>
/// <param name="BytesPerSecond">The limit for copying, from 1 MiB to 1 TiB per second. Null keeps the current one.</param>
internal sealed record MemberChange(
    string Joins = "", string? Address = null, bool Witness = false, string Leaves = "", bool Cancels = false, long? BytesPerSecond = null);
