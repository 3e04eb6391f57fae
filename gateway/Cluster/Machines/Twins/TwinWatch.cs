using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Twins;

/// <summary>Asks the network every second whether a copy of this machine runs, and answers such copies (ADR 52).</summary>
/// <remarks>Has its own loops.</remarks>
internal sealed class TwinWatch : IAsyncDisposable
{
    private const int FirstQuestions = 4;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly byte[] _frame = new byte[Beacon.Bytes];
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly byte[] _key;
    private readonly BeaconLink? _link;
    private readonly BackgroundLoop _asking;
    private readonly BackgroundLoop _answering;
    private string? _told;

    /// <param name="machineKey">The content of the file with the machine's private key.</param>
    public TwinWatch(TwinRule rule, IPAddress address, byte[] machineKey, BackgroundLoops loops, ILogger logger)
    {
        (Rule, _time, _logger) = (rule, loops.Time, logger);
        _key = HMACSHA256.HashData(machineKey, "nasgate twins"u8);
        _link = TryOpen(address, logger);
        _answering = new BackgroundLoop("answer copies of this machine", loops, logger) { IsExpected = error => error is SocketException };
        if (_link is not null) _answering.Start(AnswerAsync);
        _asking = new BackgroundLoop("look for copies of this machine", loops, logger);
        _asking.Start(StepAsync);
    }

    /// <summary>Raised when <see cref="TwinRule.Twin"/> has changed. Handlers must not block.</summary>
    public event Action? Changed;

    public TwinRule Rule { get; }

    /// <summary>The search before the machine does anything else. False if it must not go on.</summary>
    public async Task<bool> SearchAsync(CancellationToken cancellation)
    {
        for (var asked = 0; asked < FirstQuestions && _link is not null && Rule.State == RunState.Starting; asked++)
        {
            Send(answers: 0);
            await Task.Delay(FirstPause, _time, cancellation);
        }

        return Rule.TryRun();
    }

    public async ValueTask DisposeAsync()
    {
        await _asking.DisposeAsync();
        await _answering.DisposeAsync();
        _link?.Dispose();
    }

    private static BeaconLink? TryOpen(IPAddress address, ILogger logger)
    {
        try
        {
            return BeaconLink.Open(address);
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            Log.NoBeacons(logger, error.Message);
            return null;
        }
    }

    private void Send(long answers) => _link?.Send(new Beacon(Rule.Run, Rule.State, answers, 0), _key);

    private Task<TimeSpan> StepAsync(CancellationToken stop)
    {
        Send(answers: 0);
        var twin = Rule.Twin;
        if (twin == _told) return Task.FromResult(Period);

        _told = twin;
        if (twin is not null && Rule.State == RunState.Running) Log.TwinSeen(_logger, twin);
        Changed?.Invoke();
        return Task.FromResult(Period);
    }

    private async Task<TimeSpan> AnswerAsync(CancellationToken stop)
    {
        var length = await _link!.ReceiveAsync(_frame, stop);
        if (Beacon.Read(_frame.AsSpan(0, length), _key) is { } beacon && Rule.Hear(beacon)) Send(beacon.Run.Id);
        return TimeSpan.Zero;
    }
}
