using System.Runtime.ExceptionServices;
using Gateway.Replication.Control;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

/// <summary>
/// Runs the parts of a process on the generic host (ADR 32). They start one at a time in the order in which they were added, and
/// stop in reverse order.
/// </summary>
/// <remarks>Add all parts from one thread, then run the host once.</remarks>
internal sealed class ProcessHost : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly List<IHostedService> _parts = [];
    private readonly TimeProvider _time;

    /// <param name="category">The log category of the process.</param>
    public ProcessHost(string category, ILoggerFactory loggers, TimeProvider time)
        : this(loggers.CreateLogger(category), loggers, new BackgroundLoops(time, loggers.CreateLogger(category)), null)
    {
    }

    private ProcessHost(ILogger logger, ILoggerFactory loggers, BackgroundLoops loops, ProcessLifetime? before)
    {
        (Loggers, Logger, Loops, _time) = (loggers, logger, loops, loops.Time);
        Lifetime = new ProcessLifetime(_time, Logger, before);
    }

    public ILoggerFactory Loggers { get; }

    public ILogger Logger { get; }

    public BackgroundLoops Loops { get; }

    public ProcessLifetime Lifetime { get; }

    /// <summary>Parts that are added while this is set start again and again until the control plane answers them.</summary>
    public bool WaitsForControlPlane { private get; set; }

    /// <summary>An empty host that runs after this one has stopped for a <see cref="ProcessLifetime.Restart"/>.</summary>
    public ProcessHost CreateSuccessor() => new(Logger, Loggers, Loops, Lifetime);

    /// <summary>Adds a part. Its value is disposed when the process stops.</summary>
    public Part<T> Add<T>(string name, Func<T> start)
        where T : class => Add(name, _ => Task.FromResult(start()));

    /// <inheritdoc cref="Add{T}(string, Func{T})"/>
    /// <param name="start">Its token is cancelled when the process begins to stop.</param>
    public Part<T> Add<T>(string name, Func<CancellationToken, Task<T>> start)
        where T : class
    {
        var part = new Part<T>(name, WaitsForControlPlane ? stop => StartPatientlyAsync(start, stop) : start, Lifetime, Logger);
        _parts.Add(part);
        return part;
    }

    /// <summary>Adds a step of the start that has no value, and nothing to stop unless <see cref="Part{T}.StopsBy"/> says so.</summary>
    public Part<object> AddStep(string name, Func<CancellationToken, Task> run) => Add(name, async stop =>
    {
        await run(stop);
        return new object();
    });

    /// <inheritdoc cref="AddStep(string, Func{CancellationToken, Task})"/>
    public Part<object> AddStep(string name, Action run) => Add(name, () =>
    {
        run();
        return new object();
    });

    /// <summary>Starts the parts, and stops those that have started when the process is told to stop or a part fails.</summary>
    /// <param name="announce">Runs after all parts have started, and prints the ready line. The process is ready when it returns.</param>
    /// <param name="stop">Stops the process, also during its start.</param>
    /// <returns>The exit code. An exception from the start or stop of a part is thrown after all parts have stopped.</returns>
    public async Task<int> RunAsync(Func<CancellationToken, Task> announce, CancellationToken stop)
    {
        using var host = Build();
        using var stopping = stop.Register(Lifetime.Stop);
        try
        {
            await host.StartAsync(CancellationToken.None);
            await announce(Lifetime.Stopping);
            Lifetime.Ready();
            await Task.Delay(Timeout.Infinite, Lifetime.Stopping);
        }
        catch (OperationCanceledException) when (Lifetime.Stopping.IsCancellationRequested)
        {
            // The normal end, also of a process that was still waiting for others.
        }
        finally
        {
            await StopAsync(host);
        }

        return Lifetime.HasFailed ? ExitCode.Failure : ExitCode.Success;
    }

    public void Dispose() => Lifetime.Dispose();

    private async Task<T> StartPatientlyAsync<T>(Func<CancellationToken, Task<T>> start, CancellationToken stop)
    {
        try
        {
            return await start(stop);
        }
        catch (ControlPlaneException error)
        {
            Cluster.Records.Log.WaitsForControlPlane(Logger, error.Message);
            var retrying = RetryAsync(start, stop);
            await Lifetime.WaitForAsync("the control plane", retrying);
            return await retrying;
        }
    }

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> start, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RetryDelay, _time, stop);
            try
            {
                return await start(stop);
            }
            catch (ControlPlaneException)
            {
                // The first failure was logged.
            }
        }
    }

    // The empty builder reads no configuration and watches no files. Cli/StopSignals handles signals and limits the time to stop.
    private IHost Build()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton(Loggers).AddSingleton<IHostLifetime>(Lifetime);
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        foreach (var part in _parts) builder.Services.AddSingleton(part);
        return builder.Build();
    }

    private async Task StopAsync(IHost host)
    {
        // Leaves the thread that cancelled: it may be that of a failed part, or a caller that has yet to start its time limit.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var began = _time.GetTimestamp();
        Lifetime.BeginStop();
        try
        {
            await host.StopAsync(CancellationToken.None);
        }
        catch (AggregateException errors)
        {
            // The command line chooses the message and the exit code by the type of one exception.
            foreach (var error in errors.InnerExceptions.SkipLast(1)) Log.StopFailed(Logger, error);
            ExceptionDispatchInfo.Throw(errors.InnerExceptions[^1]);
        }

        Log.Stopped(Logger, (long)_time.GetElapsedTime(began).TotalMilliseconds);
    }
}
