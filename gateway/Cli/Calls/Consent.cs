using System.Runtime.InteropServices;

namespace Gateway.Cli.Calls;

/// <summary>Asks a question that is answered with yes or no.</summary>
internal static partial class Consent
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(50);

    /// <summary>A script may have the terminal as its input too, so all three streams count.</summary>
    public static bool IsOnTerminal => !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;

    /// <summary>The kernel stops a background job that reads its terminal.</summary>
    public static bool IsInForeground => IsOnTerminal && ForegroundGroupOf(0) == ProcessGroup();

    /// <summary>Any other answer than yes is a no, and so is the end of the input.</summary>
    public static bool Ask(string question, TextReader input, TextWriter output)
    {
        Prompt(question, "y/N", output);
        return IsYes(input.ReadLine());
    }

    /// <summary>Asks on the terminal. It is a yes if nobody has begun to answer in that time.</summary>
    public static async Task<bool> AskOrAssumeAsync(string question, TimeSpan patience, CancellationToken stop)
    {
        Prompt(question, $"y/n; Enter is no, but {patience.TotalSeconds:0} seconds without an answer are yes", Console.Error);
        for (var wait = new BoundedWait(patience, LookAgain, TimeProvider.System); await wait.TryPauseAsync(stop);)
        {
            if (Console.KeyAvailable) return IsYes(new StandardInput(stop).ReadLine());
        }

        Console.Error.WriteLine();
        return true;
    }

    private static void Prompt(string question, string answers, TextWriter output) =>
        output.Write(PlainText.Of($"{question} [{answers}] "));

    private static bool IsYes(string? answer) => answer?.Trim().ToLowerInvariant() is "y" or "yes";

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    private static partial int ForegroundGroupOf(int descriptor);

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    private static partial int ProcessGroup();
}
