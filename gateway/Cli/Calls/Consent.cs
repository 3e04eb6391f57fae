namespace Gateway.Cli.Calls;

/// <summary>Asks a question that is answered with yes or no.</summary>
internal static class Consent
{
    /// <summary>Any other answer than yes is a no, and so is the end of the input.</summary>
    public static bool Ask(string question, TextReader input, TextWriter output)
    {
        output.Write(PlainText.Of($"{question} [y/N] "));
        return input.ReadLine()?.Trim().ToLowerInvariant() is "y" or "yes";
    }
}
