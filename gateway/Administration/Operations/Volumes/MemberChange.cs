namespace Gateway.Administration.Operations.Volumes;

/// <summary>A change of a volume's members.</summary>
/// <param name="Joins">The node that joins; empty for none.</param>
/// <param name="Address">Its <c>address:port</c>; null if it is already registered.</param>
/// <param name="Leaves">The node that leaves; empty for none.</param>
/// <param name="Cancels">Cancels the change in progress instead of starting one.</param>
/// <param name="BytesPerSecond">The rate limit of heal; null to keep the current one.</param>
internal sealed record MemberChange(
    string Joins = "", string? Address = null, bool Witness = false, string Leaves = "", bool Cancels = false, long? BytesPerSecond = null);
