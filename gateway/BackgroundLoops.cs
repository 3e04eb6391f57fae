using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway;

/// <summary>The background loops of one process, for its status and its alerts. Any thread.</summary>
/// <param name="logger">Gets the errors that nobody has expected, with their stack traces.</param>
internal sealed class BackgroundLoops(TimeProvider time, ILogger? logger = null)
{
    private readonly ConcurrentDictionary<LoopState, bool> _states = new();

    public TimeProvider Time => time;

    public ILogger Logger { get; } = logger ?? NullLogger.Instance;

    /// <summary>In the order of their names.</summary>
    public IReadOnlyList<LoopReport> Reports =>
        [.. _states.Keys.Select(state => state.Report).OrderBy(report => report.Name, StringComparer.Ordinal)];

    /// <summary>Lists a loop until its state is disposed. Most loops are a <see cref="BackgroundLoop"/>, which calls this.</summary>
    /// <param name="name">The work, to complete "Cannot …".</param>
    /// <param name="warnings">Gets the errors that are to be expected.</param>
    /// <param name="isExpected">True for further such errors.</param>
    public LoopState Add(string name, ILogger warnings, Func<Exception, bool>? isExpected = null)
    {
        var state = new LoopState(name, this, warnings, isExpected);
        _states[state] = true;
        return state;
    }

    public void Remove(LoopState state) => _states.TryRemove(state, out _);
}
