using Serilog.Core;
using Serilog.Events;
using Serilog.Parsing;

namespace Gateway.Hosting.Logging;

/// <summary>
/// Writes log events on a thread of its own, so that a disk that hangs stops no thread that logs. The caller waits briefly for its
/// line, which a crash would otherwise lose. While the output is behind, nobody waits, and what does not fit is counted.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class QueuedSink : ILogEventSink, IDisposable
{
    public const int EventsMax = 4096;

    private static readonly TimeSpan LinePatience = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(5);
    private static readonly MessageTemplate Lost = new MessageTemplateParser().Parse("{Count} messages are missing: the log was too slow.");

    // Monitor.Wait needs an ordinary object.
    private readonly object _gate = new();
    private readonly Queue<LogEvent> _events = new();
    private readonly ILogEventSink _output;
    private readonly Thread _thread;
    private long _queued;
    private long _written;
    private long _dropped;
    private bool _isBehind;
    private bool _isClosed;

    /// <param name="output">Disposed after the last event. Must not throw.</param>
    public QueuedSink(ILogEventSink output)
    {
        _output = output;
        _thread = new Thread(Run) { IsBackground = true, Name = "log" };
        _thread.Start();
    }

    public void Emit(LogEvent logEvent)
    {
        lock (_gate)
        {
            if (_isClosed) return;
            if (_events.Count >= EventsMax)
            {
                _dropped++;
                return;
            }

            _events.Enqueue(logEvent);
            var number = ++_queued;
            Monitor.PulseAll(_gate);
            while (_written < number && !_isBehind)
            {
                if (!Monitor.Wait(_gate, LinePatience) && _written < number) _isBehind = true;
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
        }

        _thread.Join(EndPatience);
    }

    private void Run()
    {
        while (Take() is { } next)
        {
            _output.Emit(next);
            if (Finish() is > 0 and var dropped)
                _output.Emit(new LogEvent(next.Timestamp, LogEventLevel.Warning, null, Lost, [new("Count", new ScalarValue(dropped))]));
        }

        (_output as IDisposable)?.Dispose();
    }

    private LogEvent? Take()
    {
        lock (_gate)
        {
            while (_events.Count == 0 && !_isClosed) Monitor.Wait(_gate);
            return _events.TryDequeue(out var next) ? next : null;
        }
    }

    // Returns the number of dropped events, once the output has caught up.
    private long Finish()
    {
        lock (_gate)
        {
            _written++;
            Monitor.PulseAll(_gate);
            if (_events.Count > 0) return 0;

            (var dropped, _dropped, _isBehind) = (_dropped, 0, false);
            return dropped;
        }
    }
}
