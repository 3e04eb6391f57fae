using Serilog.Core;
using Serilog.Events;

namespace Gateway.Hosting.Logging;

/// <summary>Makes the values of all log messages plain text. Clients choose many of them, and must not add lines to the log.</summary>
internal sealed class PlainProperties : ILogEventEnricher
{
    public void Enrich(LogEvent logEvent, ILogEventPropertyFactory propertyFactory)
    {
        foreach (var (name, value) in logEvent.Properties.ToArray()) logEvent.AddOrUpdateProperty(new(name, Clean(value)));
    }

    private static LogEventPropertyValue Clean(LogEventPropertyValue value) => value switch
    {
        ScalarValue { Value: string text } => new ScalarValue(PlainText.Of(text)),
        SequenceValue list => new SequenceValue(list.Elements.Select(Clean)),
        _ => value,
    };
}
