using System.CommandLine;
using System.CommandLine.Parsing;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Links.Tls;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>Runs a command line. Every failure becomes one line on standard error and an exit code.</summary>
internal static class CommandLine
{
    /// <summary>By default the parser reads @NAME as a file of arguments, but file names can begin with @ too.</summary>
    public static ParserConfiguration Parsing { get; } = new() { ResponseFileTokenReplacer = null };

    public static async Task<int> RunAsync(string[] arguments, Func<string, string?> environment)
    {
        var root = Commands.Root(environment);
        var parse = root.Parse(Synonyms.Resolve(root, arguments), Parsing);
        if (UsageMistake.Of(parse) is { } mistake) return Fail(ErrorCode.Invalid, mistake, ExitCode.Usage);

        try
        {
            // Exceptions are handled below, so that a mistake gives one line instead of a stack trace.
            var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
            var code = await StopSignals.RunAsync(stop => parse.InvokeAsync(invocation, stop));
            return code is ExitCode.Interrupted or ExitCode.Terminated ? Fail(ErrorCode.Unavailable, "interrupted", code) : code;
        }
        catch (SettingException error)
        {
            return Fail(error.Code, error.Message, ExitCode.Usage);
        }
        catch (Exception error)
            when (error is StartException or OperationException or DiskException or IOException or UnauthorizedAccessException
                or CertificateException or ControlPlaneException)
        {
            var exitCode = parse.CommandResult.Command is StartingCommand ? ExitCode.Usage : ExitCode.Failure;
            return Fail(Failure.CodeOf(error), error.Message, exitCode);
        }
        catch (Exception error) when (error is TimeoutException or OperationCanceledException)
        {
            // No signal cancelled the command, so a time limit did.
            return Fail(ErrorCode.Unavailable, $"timed out: {error.Message}", ExitCode.Failure);
        }

        int Fail(ErrorCode code, string message, int exitCode)
        {
            new Failure(code, message.ReplaceLineEndings(" ").Trim(), exitCode).Write(Console.Error, WantsJson(parse));
            return exitCode;
        }
    }

    // Reads the tokens, because a command line with errors has no values.
    private static bool WantsJson(ParseResult parse) =>
        parse.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Select(token => token.Value)
            .SkipWhile(word => word != "--json").ToList() is [_, .. var rest]
        && !bool.FalseString.Equals(rest.FirstOrDefault(), StringComparison.OrdinalIgnoreCase);
}
