using Gateway.Administration.Api;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Columns of text without lines between them.</summary>
internal static class TextTable
{
    public static Table Of(params ReadOnlySpan<string> titles)
    {
        var table = new Table().Border(TableBorder.None);
        foreach (var title in titles) table.AddColumn(title, column => column.NoWrap().PadLeft(0).PadRight(2));
        return table;
    }

    /// <summary>A text for a row of markup.</summary>
    public static string Cell(string text) => Markup.Escape(PlainText.Of(text));

    /// <summary>A table of values that users may have written. On a narrow terminal its last column wraps.</summary>
    /// <param name="titles">Separated by commas.</param>
    public static Table Filled(string titles, IEnumerable<object?[]> rows)
    {
        var table = Of(titles.Split(','));
        table.Columns[^1].NoWrap = false;
        foreach (var row in rows) table.AddRow(row.Select(value => new Text(PlainText.Of(Format(value)))));
        return table;
    }

    /// <summary>One line per field, with the values aligned. A missing value is shown as "none".</summary>
    public static IEnumerable<string> FormatFields(IReadOnlyList<(string Name, object? Value)> fields)
    {
        var width = fields.Max(field => field.Name.Length) + 2;
        return fields.Select(field => $"{field.Name}:".PadRight(width) + (Format(field.Value) is { Length: > 0 } text ? text : "none"));
    }

    private static string Format(object? value) => value switch
    {
        DateTimeOffset time => PointInTimeText.Format(time.ToUnixTimeSeconds()),
        Enum choice => ApiJson.NameOf(choice),
        _ => $"{value}",
    };
}
