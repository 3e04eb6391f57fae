using System.Globalization;
using Serilog.Events;
using Serilog.Formatting;
using Serilog.Formatting.Display;

namespace Gateway.Hosting.Logging;

/// <summary>Log lines for the journal of systemd. It adds the time, and reads the priority from a prefix (sd-daemon(3)).</summary>
internal sealed class JournalFormatter : ITextFormatter
{
    private readonly MessageTemplateTextFormatter _text = new("{SourceContext} {Message:lj}\n{Exception}", CultureInfo.InvariantCulture);

    /// <summary>
    /// True if standard error leads to the journal. The variable alone does not say so: children inherit it, also if their output is
    /// redirected (systemd.exec(5)).
    /// </summary>
    public static bool IsConnected => Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && new FileInfo("/proc/self/fd/2").LinkTarget == $"socket:[{inode}]";

    public void Format(LogEvent logEvent, TextWriter output)
    {
        var prefix = logEvent.Level switch
        {
            LogEventLevel.Fatal => "<2>",
            LogEventLevel.Error => "<3>",
            LogEventLevel.Warning => "<4>",
            LogEventLevel.Information => "<6>",
            _ => "<7>",
        };
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        _text.Format(logEvent, text);
        foreach (var line in text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)) output.Write($"{prefix}{line}\n");
    }
}
