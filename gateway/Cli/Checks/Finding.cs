namespace Gateway.Cli.Checks;

/// <summary>What <c>nasgate check</c> has found about one thing.</summary>
/// <param name="Help">The command or step that helps; null if none is needed.</param>
internal sealed record Finding(Verdict Verdict, string Topic, string Text, string? Help = null);

internal enum Verdict
{
    Ok,
    Warning,
    Problem,
}
