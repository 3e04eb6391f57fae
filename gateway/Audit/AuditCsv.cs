using System.Globalization;

namespace Gateway.Audit;

/// <summary>The audit trail for spreadsheets (RFC 4180). Names are plain text, because it is printed to terminals too.</summary>
internal static class AuditCsv
{
    public static string Format(IEnumerable<AuditRecord> records) =>
        "time,gateway,by,user,from,did,result,volume,path,to,detail\r\n" + string.Concat(records.Select(record => Line(
            record.Time.ToString("O", CultureInfo.InvariantCulture), record.Gateway, record.By, record.User, record.From, record.Did,
            record.Result, record.Volume, record.Path, record.To, record.Detail)));

    private static string Line(params string?[] cells) => string.Join(',', cells.Select(cell => Cell(PlainText.Of(cell ?? "")))) + "\r\n";

    // The apostrophe keeps a spreadsheet from running a name as a formula.
    private static string Cell(string text) =>
        $"\"{(text.TrimStart() is ['=' or '+' or '-' or '@', ..] ? "'" : "")}{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
