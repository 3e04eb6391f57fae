using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Tests.Owner;

/// <summary>Writes warnings and errors to the output of the test that caused them.</summary>
/// <param name="records">Also keeps the messages of all levels.</param>
internal sealed class TestLog(bool records = false) : ILoggerFactory, ILogger
{
    public static TestLog Instance { get; } = new();

    public ConcurrentQueue<string> Recorded { get; } = new();

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => records || logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
    {
        if (records) Recorded.Enqueue(formatter(state, exception));
        if (logLevel >= LogLevel.Warning) TestContext.Out.WriteLine($"{logLevel}: {formatter(state, exception)} {exception}");
    }
}
