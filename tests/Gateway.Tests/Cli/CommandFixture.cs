using Gateway.Cli;
using Gateway.Tests.Api;

namespace Gateway.Tests.Cli;

/// <summary>Runs the real command line against a running gateway.</summary>
public abstract class CommandFixture : ApiFixture
{
    /// <summary>Standard error of the last command.</summary>
    protected string Errors { get; private set; } = "";

    protected Task<string> RunAsync(string line, string input = "", int code = 0) =>
        RunAsync($"{line} --data {Options.Process.DataDirectory} --http-port {Options.HttpPort}", _ => null, input, code);

    /// <summary>Adds no options that select the gateway.</summary>
    protected async Task<string> RunAsync(string line, Func<string, string?> environment, string input = "", int code = 0)
    {
        var console = (Console.In, Console.Out, Console.Error);
        using StringWriter output = new(), errors = new();
        Console.SetIn(new StringReader(input));
        Console.SetOut(output);
        Console.SetError(errors);
        try
        {
            var exit = await CommandLine.RunAsync(line.Split(' '), environment);
            Assert.That(exit, Is.EqualTo(code), $"{line}: {errors}");
            Errors = errors.ToString();
            return output.ToString().TrimEnd();
        }
        finally
        {
            Console.SetIn(console.In);
            Console.SetOut(console.Out);
            Console.SetError(console.Error);
        }
    }
}
