namespace Gateway.Cli.Checks;

/// <summary>The result of one check of <c>nasgate check</c>.</summary>
/// <param name="Help">The command or step that fixes the problem; null if none is needed.</param>
internal sealed record Finding(Verdict Verdict, string Topic, string Text, string? Help = null);

internal enum Verdict
{
    Ok,
    Warning,
    Problem,
}
