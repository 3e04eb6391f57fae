using Gateway.Cli;
using Gateway.Tests.Administration.Api;

namespace Gateway.Tests.Cli;

/// <summary>Runs the real command line against a running gateway.</summary>
public abstract class CommandFixture : ApiFixture
{
    /// <summary>Standard error of the last command.</summary>
    protected string Errors { get; private set; } = "";

    protected Task<string> RunAsync(string line, string input = "", int? code = 0) =>
        RunAsync($"{line} --data {Options.Process.DataDirectory} --http-port {Options.HttpPort}", _ => null, input, code);

    /// <summary>Adds no options that select the gateway.</summary>
    protected async Task<string> RunAsync(string line, Func<string, string?> environment, string input = "", int? code = 0)
    {
        using StringWriter output = new(), errors = new();
        var exit = await TestConsole.RunAsync(() => CommandLine.RunAsync(line.Split(' '), environment), output, errors, input);
        if (code is not null) Assert.That(exit, Is.EqualTo(code), $"{line}: {errors}");
        Errors = errors.ToString();
        return output.ToString().TrimEnd();
    }
}
