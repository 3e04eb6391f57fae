using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Opens the console that reports are printed to.</summary>
internal static class Terminal
{
    /// <summary>Wider than any line of a report, because programs that read a pipe want unbroken lines.</summary>
    private const int UnwrappedColumns = 1000;

    /// <summary>Prompts go to standard error if standard output is redirected, where they would corrupt the result.</summary>
    public static IAnsiConsole OpenForPrompts() => Console.IsOutputRedirected
        ? AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error), Interactive = InteractionSupport.Yes })
        : AnsiConsole.Console;

    /// <summary>Opens standard output: in colour on a terminal, plain and without line breaks in a file or pipe.</summary>
    public static IAnsiConsole Open(bool isRedirected, TextWriter output)
    {
        if (!isRedirected) return AnsiConsole.Console;

        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.No,
            ColorSystem = ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
            Out = new AnsiConsoleOutput(output),
        });
        console.Profile.Width = UnwrappedColumns;
        return console;
    }
}
