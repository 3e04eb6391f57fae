using Gateway.Admin;

namespace Gateway.Operations;

/// <inheritdoc cref="NodeChangeRequest"/>
internal sealed record MemberChange(
    string Joins = "", string? Address = null, bool Witness = false, string Leaves = "", bool Cancels = false, long? BytesPerSecond = null);
