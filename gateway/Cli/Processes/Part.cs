using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

/// <summary>A part of a process as a hosted service: starting creates its value, and stopping disposes it.</summary>
/// <remarks><see cref="ProcessHost"/> makes one call at a time.</remarks>
/// <param name="name">The name in the log.</param>
/// <param name="start">Creates the value. If it throws, it must leave nothing running.</param>
internal sealed class Part<T>(string name, Func<CancellationToken, Task<T>> start, ProcessLifetime lifetime, ILogger logger)
    : IHostedService
    where T : class
{
    private volatile T? _value;
    private Func<T, Task>? _stop;
    private Action<T>? _watch;

    /// <summary>Available to the parts that were added after this one.</summary>
    /// <exception cref="InvalidOperationException">The part has not started.</exception>
    public T Value => _value ?? throw new InvalidOperationException($"The part '{name}' has not started.");

    /// <summary>Stops the part by this function instead of disposing its value.</summary>
    public Part<T> StopsBy(Func<T, Task> stop)
    {
        _stop = stop;
        return this;
    }

    /// <summary>Ends the process with <see cref="ExitCode.Failure"/> if the running part fails.</summary>
    /// <param name="failure">Completes with the cause.</param>
    /// <param name="report">Logs the message of the cause.</param>
    public Part<T> FailsBy(Func<T, Task<Exception>> failure, Action<ILogger, string> report)
    {
        _watch = value => lifetime.FailWhen(failure(value), cause => report(logger, cause.Message));
        return this;
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // The token of the host is valid only during the start, but a part may keep the one that it is given.
        lifetime.Stopping.ThrowIfCancellationRequested();
        Log.StartingPart(logger, name);
        _value = await start(lifetime.Stopping);
        _watch?.Invoke(_value);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // The host also stops the services that it has not started.
        if (_value is not { } value) return;

        Log.StoppingPart(logger, name);
        if (_stop is not null) await _stop(value);
        else if (value is IAsyncDisposable asynchronous) await asynchronous.DisposeAsync();
        else (value as IDisposable)?.Dispose();
    }
}
