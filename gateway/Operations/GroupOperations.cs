namespace Gateway.Operations;

internal sealed record GroupReport(string? Name, uint Gid, IReadOnlyList<string> Members);

/// <param name="Gid">Null for one that no group has had.</param>
internal sealed record NewGroup(string Name, uint? Gid = null);
