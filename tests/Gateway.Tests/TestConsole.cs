using System.Text;

namespace Gateway.Tests;

/// <summary>
/// Gives each asynchronous flow a console of its own, so that commands of several tests run at the same time, beside servers that print.
/// </summary>
[SetUpFixture]
public sealed class TestConsole
{
    private static readonly AsyncLocal<Redirection?> Current = new();

    [OneTimeSetUp]
    public void Install()
    {
        var (output, errors) = (Console.Out, Console.Error);
        Console.SetIn(new FlowReader());
        Console.SetOut(new FlowWriter(() => Current.Value?.Output ?? output));
        Console.SetError(new FlowWriter(() => Current.Value?.Errors ?? errors));
    }

    /// <summary>Runs a function with these standard streams. Without <paramref name="errors"/>, they go to the output too.</summary>
    public static async Task<T> RunAsync<T>(Func<Task<T>> run, TextWriter output, TextWriter? errors = null, string input = "")
    {
        using var typed = new StringReader(input);
        var synchronized = TextWriter.Synchronized(output);
        var redirection = Current.Value = new Redirection { Input = typed, Output = synchronized, Errors = errors ?? synchronized };
        try
        {
            return await run();
        }
        finally
        {
            // A timer that the function has started stays in this flow.
            (redirection.Input, redirection.Output, redirection.Errors) = (null, null, null);
        }
    }

    private sealed class Redirection
    {
        public TextReader? Input { get; set; }

        public TextWriter? Output { get; set; }

        public TextWriter? Errors { get; set; }
    }

    private sealed class FlowReader : TextReader
    {
        public override int Peek() => Current.Value?.Input?.Peek() ?? -1;

        public override int Read() => Current.Value?.Input?.Read() ?? -1;
    }

    private sealed class FlowWriter(Func<TextWriter> target) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => target().Write(value);

        public override void Write(char[] buffer, int index, int count) => target().Write(buffer, index, count);

        public override void Write(string? value) => target().Write(value);

        public override void WriteLine(string? value) => target().WriteLine(value);

        public override void WriteLine(ReadOnlySpan<char> buffer) => target().WriteLine(buffer.ToString());
    }
}
