using System.CommandLine;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;
using Gateway.Cli.Printing;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Calls;

/// <summary>One run of a command: its values, its gateway, and its output.</summary>
internal sealed class Invocation(Verbs verbs, ParseResult parse, CancellationToken stop) : IDisposable
{
    private ApiClient? _api;
    private bool? _isLocal;

    public ParseResult Parse => parse;

    public CancellationToken Stop => stop;

    public StandardInput Input => new(stop);

    public GatewayAccess Access => verbs.Access;

    /// <summary>True if the command uses the gateway on this machine, and not that of a login.</summary>
    public bool IsLocal => _isLocal ??= Access.FindLogin(parse) is null;

    /// <summary>The command printed a bad result, so its exit code is 1.</summary>
    public bool HasFailed { get; set; }

    public ApiClient Api => _api ??= verbs.Access.Open(parse);

    public string Volume => parse.GetRequiredValue(verbs.Volume);

    public bool IsJson => Get(verbs.Json);

    public static void WarnOfUnreachable(IReadOnlyList<string> gateways)
    {
        if (gateways.Count > 0) Console.Error.WriteLine($"nasgate: the list is incomplete: no response from {string.Join(", ", gateways)}");
    }

    public T Get<T>(Argument<T> argument) => parse.GetRequiredValue(argument);

    public T? Get<T>(Option<T> option) => parse.GetValue(option);

    /// <summary>A command for the user to paste, which reaches the same gateway as this one.</summary>
    public string FormatCommand(string words) => $"nasgate {words}{Access.FormatOptions(parse)}";

    /// <summary>The same, for the volume of this command or another one.</summary>
    public string FormatVolumeCommand(string words, string? volume = null) =>
        FormatCommand((volume ??= Volume) == GatewayOptions.FirstVolume ? words : $"{words} --volume {volume}");

    public Task<T> AskAsync<T>(FormattableString operation, object? body = null) => Api.AskAsync<T>(operation, body, stop);

    public Task SendAsync(FormattableString operation, object? body = null) => Api.SendAsync(operation, body, stop);

    /// <summary>Prints a result as JSON or as a table.</summary>
    /// <param name="titles">Separated by commas.</param>
    public void Print<T>(T answer, string titles, IEnumerable<object?[]> rows) =>
        Show(answer, console => console.Write(TextTable.Filled(titles, rows)));

    /// <summary>Prints one object, as JSON or with one line per field.</summary>
    public void PrintFields<T>(T answer, params (string Name, object? Value)[] fields) => Report(answer, TextTable.FormatFields(fields));

    /// <summary>Prints a result as JSON or as lines of text.</summary>
    public void Report<T>(T answer, params IEnumerable<string> lines) => Output.Write(IsJson, answer, lines);

    /// <summary>Prints a result as JSON, or lets <paramref name="write"/> print it.</summary>
    public void Show<T>(T answer, Action<IAnsiConsole> write)
    {
        if (IsJson) Output.WriteJson(answer);
        else write(Terminal.Open(Console.IsOutputRedirected, Console.Out));
    }

    public async Task ListAsync<T>(FormattableString operation, string titles, Func<T, object?[]> row)
    {
        var items = await AskAsync<List<T>>(operation);
        Print(items, titles, items.Select(row));
    }

    /// <summary>Prints a list that is collected from all gateways.</summary>
    public async Task GatherAsync<T>(FormattableString operation, string titles, Func<T, object?[]> row)
    {
        var all = await AskAsync<Gathered<T>>(operation);
        Print(all, titles, all.Items.Select(row));
        WarnOfUnreachable(all.Silent);
    }

    public void Dispose() => _api?.Dispose();
}
