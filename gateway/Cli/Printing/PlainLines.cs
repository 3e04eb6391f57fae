using System.Globalization;
using System.Runtime.CompilerServices;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints lines with the control characters of their values replaced.</summary>
internal static class PlainLines
{
    /// <param name="line">The literal parts may have markup.</param>
    public static void Print(this IAnsiConsole console, FormattableString line)
    {
        var values = Array.ConvertAll(line.GetArguments(), value => value is IFormattable ? value : PlainText.Of($"{value}"));
        console.Write(Markup.FromInterpolated(CultureInfo.InvariantCulture, FormattableStringFactory.Create(line.Format, values)));
        console.WriteLine();
    }
}
