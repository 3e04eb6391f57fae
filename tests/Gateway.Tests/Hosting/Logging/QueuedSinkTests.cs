using Gateway.Hosting.Logging;
using Serilog.Core;
using Serilog.Events;

namespace Gateway.Tests.Hosting.Logging;

public sealed class QueuedSinkTests
{
    [Test]
    public async Task An_output_that_hangs_stops_no_caller_and_learns_how_much_it_has_missed()
    {
        var output = new HangingSink();
        using var sink = new QueuedSink(output);
        var line = new LogEvent(DateTimeOffset.UnixEpoch, LogEventLevel.Error, null, MessageTemplate.Empty, []);
        sink.Emit(line);
        await output.Entered.Task;
        for (var count = 0; count < QueuedSink.EventsMax + 7; count++) sink.Emit(line);
        output.Thaw.SetResult();

        Assert.That(await output.Warning.Task, Is.EqualTo((QueuedSink.EventsMax + 1, "7 messages are missing: the log was too slow.")));
    }

    private sealed class HangingSink : ILogEventSink
    {
        private int _lines;

        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Thaw { get; } = new();

        public TaskCompletionSource<(int LinesBefore, string Text)> Warning { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Emit(LogEvent logEvent)
        {
            Entered.TrySetResult();
            Thaw.Task.Wait();
            if (logEvent.Level == LogEventLevel.Warning) Warning.SetResult((_lines, logEvent.RenderMessage(null)));
            _lines++;
        }
    }
}
