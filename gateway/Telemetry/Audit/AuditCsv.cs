using System.Globalization;

namespace Gateway.Telemetry.Audit;

/// <summary>The audit trail for spreadsheets (RFC 4180).</summary>
internal static class AuditCsv
{
    /// <param name="isPlain">Control characters in names are replaced, as for a terminal.</param>
    public static string Format(IEnumerable<AuditRecord> records, bool isPlain) =>
        "time,gateway,by,user,from,did,result,volume,path,to,detail\r\n" + string.Concat(records.Select(record => Line(
            isPlain, record.Time.ToString("O", CultureInfo.InvariantCulture), record.Gateway, record.By, record.User, record.From,
            record.Did, record.Result, record.Volume, record.Path, record.To, record.Detail)));

    private static string Line(bool isPlain, params string?[] cells) =>
        string.Join(',', cells.Select(cell => cell ?? "").Select(cell => Cell(isPlain ? PlainText.Of(cell) : cell))) + "\r\n";

    // The apostrophe keeps a spreadsheet from running a name as a formula.
    private static string Cell(string text) =>
        $"\"{(text.TrimStart() is ['=' or '+' or '-' or '@', ..] ? "'" : "")}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
