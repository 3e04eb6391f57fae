using Gateway.Hosting.Logging;
using Serilog.Events;
using Serilog.Parsing;

namespace Gateway.Tests.Hosting.Logging;

public sealed class JournalFormatterTests
{
    [TestCase(LogEventLevel.Information, "<6>")]
    [TestCase(LogEventLevel.Warning, "<4>")]
    [TestCase(LogEventLevel.Error, "<3>")]
    public void Every_line_has_its_priority(LogEventLevel level, string prefix)
    {
        using var output = new StringWriter();
        var source = new LogEventProperty("SourceContext", new ScalarValue("Part"));
        new JournalFormatter().Format(new LogEvent(default, level, new IOException("cause"), new MessageTemplateParser().Parse("text"), [source]), output);
        Assert.That(output.ToString(), Is.EqualTo($"{prefix}Part text\n{prefix}System.IO.IOException: cause\n"));
    }
}
