using System.Text.Json;
using Gateway.Administration.Api;

namespace Gateway.Cli.Printing;

/// <summary>Prints the result of a command as JSON or as text.</summary>
internal static class Output
{
    private static readonly JsonSerializerOptions Indented = new(ApiJson.Options) { WriteIndented = true };

    public static void WriteJson<T>(T answer) => Console.Out.WriteLine(JsonSerializer.Serialize(answer, Indented));

    public static void Write<T>(bool isJson, T answer, params IEnumerable<string> lines)
    {
        if (isJson) WriteJson(answer);
        else foreach (var line in lines) Console.Out.WriteLine(PlainText.Of(line));
    }
}
