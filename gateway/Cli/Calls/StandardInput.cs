using Gateway.Cli.Printing;
using Spectre.Console;

namespace Gateway.Cli.Calls;

/// <summary>Standard input of a command. A read throws <see cref="OperationCanceledException"/> once the command is interrupted.</summary>
/// <remarks>The console ignores cancellation. With it, a question would stay open after Ctrl-C, and an answer would still count.</remarks>
#pragma warning disable RS0030 // This class is what the rule asks for.
internal sealed class StandardInput(CancellationToken stop) : TextReader
{
    /// <summary>Whether this process was interrupted while it waited for input.</summary>
    public static bool WasInterrupted { get; private set; }

    /// <summary>Its reads ignore cancellation, so the caller must stop waiting for them.</summary>
    public static Stream OpenBytes() => Console.OpenStandardInput();

    public override int Read() => Await(() => Console.In.Read());

    public override string? ReadLine() => Await(() => Console.In.ReadLine());

    public int ReadAtMost(byte[] buffer) => Await(() =>
    {
        using var input = OpenBytes();
        return input.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
    });

    public string Prompt(TextPrompt<string> prompt) => Await(() => Terminal.OpenForPrompts().Prompt(prompt));

    // An interrupted read keeps its thread until the process ends.
    private T Await<T>(Func<T> read)
    {
        try
        {
            var reading = Task.Factory.StartNew(read, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            var result = reading.WaitAsync(stop).GetAwaiter().GetResult();
            stop.ThrowIfCancellationRequested();
            return result;
        }
        catch (OperationCanceledException)
        {
            WasInterrupted = true;

            // The cursor is still behind the question.
            if (Consent.IsOnTerminal) Console.Error.WriteLine();
            throw;
        }
    }
}
#pragma warning restore RS0030
