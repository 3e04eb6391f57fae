namespace Gateway.Cli.Calls;

/// <summary>Asks a question that is answered with yes or no.</summary>
internal static class Consent
{
    /// <summary>A script may have the terminal as its input too, so all three streams count.</summary>
    public static bool IsOnTerminal => !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;

    /// <summary>Any other answer than yes is a no, and so is the end of the input.</summary>
    public static bool Ask(string question, TextReader input, TextWriter output)
    {
        output.Write(PlainText.Of($"{question} [y/N] "));
        return input.ReadLine()?.Trim().ToLowerInvariant() is "y" or "yes";
    }
}
