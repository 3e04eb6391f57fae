using System.CommandLine;
using Gateway.Cluster.Reports;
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
                if (await SuggestNameAsync(invocation, error) is not { } meant) throw;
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

    /// <summary>A user or volume for a mistyped name. Null for another error, if none is close, or if none may be listed.</summary>
    private static async Task<string?> SuggestNameAsync(Invocation run, OperationException error)
    {
        // The form of OperationException.NotFound.
        if (error.Message.Split('\'') is not [var kind and ("user " or "volume "), var typed, " does not exist"]) return null;
        try
        {
            var names = kind == "user "
                ? (await run.AskAsync<List<UserReport>>($"GET users")).Select(user => user.Name)
                : (await run.AskAsync<StatusReport>($"GET status")).Volumes.Select(volume => volume.Name);
            return Misspelling.Nearest(typed, names.Where(name => name != typed));
        }
        catch (Exception failure) when (Failure.IsOfCall(failure))
        {
            // The caller reports the first error.
            return null;
        }
    }
}
