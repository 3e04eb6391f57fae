using System.IO.Pipelines;
using Gateway.Cli.Printing;
using Spectre.Console;

namespace Gateway.Cli.Calls;

/// <summary>Standard input of a command. A read throws <see cref="OperationCanceledException"/> once the command is interrupted.</summary>
/// <remarks>The console ignores cancellation. With it, a question would stay open after Ctrl-C, and an answer would still count.</remarks>
#pragma warning disable RS0030 // This class is what the rule asks for.
internal sealed class StandardInput(CancellationToken stop) : TextReader
{
    private static readonly PipeOptions Buffering = new(pauseWriterThreshold: 1 << 20, minimumSegmentSize: 64 << 10);

    /// <summary>Whether this process was interrupted while it waited for input.</summary>
    public static bool WasInterrupted { get; private set; }

    /// <summary>Opens the input as bytes. The stream fails instead of ending if a signal has arrived by then.</summary>
    /// <remarks>Ctrl-C also ends the program that writes to this one. Its partial output must not pass for a whole file.</remarks>
    public Stream OpenBytes()
    {
        var pipe = new Pipe(Buffering);
        _ = FillAsync(pipe.Writer, new SignalLatch());
        return pipe.Reader.AsStream();
    }

    public override int Read() => Await(() => Console.In.Read());

    public override string? ReadLine() => Await(() => Console.In.ReadLine());

    public int ReadAtMost(byte[] buffer) => Await(() =>
    {
        using var input = Console.OpenStandardInput();
        return input.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
    });

    public string Prompt(TextPrompt<string> prompt) => Await(() => Terminal.OpenForPrompts().Prompt(prompt));

    private async Task FillAsync(PipeWriter pipe, SignalLatch signals)
    {
        try
        {
            await using var input = Console.OpenStandardInput();
            await input.CopyToAsync(pipe, stop);

            // The cancellation is on its way.
            if (signals.IsSet) await Task.Delay(Timeout.Infinite, stop);
            await pipe.CompleteAsync();
        }
        catch (Exception error)
        {
            // The HTTP client would take an IOException for a failure of its connection.
            await pipe.CompleteAsync(
                error is IOException ? OperationException.Invalid($"cannot read standard input: {error.Message}") : error);
        }
    }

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
