using System.CommandLine;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Creates commands that call the API.</summary>
internal sealed class Verbs(CommonSettings common, Func<string, string?> environment)
{
    public GatewayAccess Access { get; } = new(common, environment);

    public Option<bool> Json => common.Json;

    public Option<string> Volume { get; } = new("--volume")
    {
        Description = "the volume's name",
        HelpName = "NAME",
        DefaultValueFactory = _ => GatewayOptions.FirstVolume,
    };

    public static Option<T> Option<T>(string name, string description, string? value = null, bool isRequired = false) =>
        new(name) { Description = description, HelpName = value, Required = isRequired };

    public static Argument<string> Argument(string name, string description) => new(name) { Description = description };

    /// <param name="symbols">Its arguments, options and subcommands.</param>
    public Command Make(string name, string description, Symbol[] symbols, Func<Invocation, Task> run)
    {
        var command = new Command(name, description);
        foreach (var argument in symbols.OfType<Argument>()) command.Add(argument);
        foreach (var option in symbols.OfType<Option>().Concat(common.PlaceOptions)) command.Add(option);
        foreach (var below in symbols.OfType<Command>()) command.Add(below);
        command.SetAction(async (parse, stop) =>
        {
            using var invocation = new Invocation(this, parse, stop);
            try
            {
                await run(invocation);
            }
            catch (OperationException error) when (error.Code == ErrorCode.NotFound)
            {
                if (await NameSuggestion.FindAsync(invocation, error) is not { } meant) throw;
                throw new OperationException(error.Code, $"{error.Message}; did you mean '{meant}'?");
            }

            return invocation.HasFailed ? ExitCode.Failure : ExitCode.Success;
        });
        return command;
    }

    /// <summary>Creates a command that, given alone, does the same as its subcommand <paramref name="verb"/>.</summary>
    public Command MakeWithDefault(
        string name, string description, string verb, Symbol[] options, Func<Invocation, Task> run, params Command[] others) =>
        Make(name, description, [.. options, Make(verb, description, options, run), .. others], run);

    /// <summary>Creates a command that changes something and has no result. With <c>--json</c> it prints <c>{"done": true}</c>.</summary>
    /// <param name="confirmation">The line that it prints otherwise; null for none.</param>
    public Command Change(
        string name, string description, Symbol[] symbols, Func<Invocation, Task> run, Func<Invocation, string>? confirmation = null) =>
        Make(name, description, [.. symbols, Json], async invocation =>
        {
            await run(invocation);
            invocation.Report(new { Done = true }, confirmation is null ? [] : [confirmation(invocation)]);
        });
}
