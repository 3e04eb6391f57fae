namespace Gateway.Tests.Model.Rules;

/// <summary>The volume as it was at a snapshot or a time.</summary>
/// <param name="Name">As in <c>.snapshots</c>.</param>
/// <param name="Second">Null for a snapshot.</param>
internal sealed record HistoryTree(string Name, long? Second, Tree Tree)
{
    /// <summary>The answer to a restore has named it as the way back.</summary>
    public bool IsUndo { get; init; }

    public bool IsSnapshot => Second is null;
}
