using Gateway.Replication.Control;
using Gateway.Replication.Links.Tls;
using Microsoft.Extensions.Logging;

namespace Gateway;

/// <summary>The last success and the last error of a background loop. An error is logged when it differs from the one before.</summary>
/// <remarks>The loop writes, and any thread may read.</remarks>
internal sealed partial class LoopState(string name, BackgroundLoops loops, ILogger warnings, Func<Exception, bool>? isExpected)
    : IDisposable
{
    private const int ErrorCharactersMax = 500;

    private volatile LoopReport _report = new() { Name = name };
    private bool _wasInterrupted;

    public LoopReport Report => _report;

    public void NoteSuccess() =>
        (_report, _wasInterrupted) = (_report with { LastSuccess = loops.Time.GetUtcNow(), FailingSince = null }, false);

    public void NoteFailure(Exception error)
    {
        // A volume that is closed or handed over interrupts the steps that use it, once.
        if (error is OperationCanceledException or ObjectDisposedException && !_wasInterrupted)
        {
            _wasInterrupted = true;
            return;
        }

        var (before, now) = (_report, loops.Time.GetUtcNow());
        var cause = error.Message[..Math.Min(error.Message.Length, ErrorCharactersMax)];
        _report = before with
        {
            LastError = cause,
            LastErrorAt = now,
            FailingSince = before.FailingSince ?? now,
            WaitsForControlPlane = error is ControlPlaneException,
        };
        if (before.FailingSince is not null && before.LastError == cause) return;

        if (IsExpected(error)) LogRetry(warnings, name, cause);
        else LogFault(loops.Logger, name, error);
    }

    public void Dispose() => loops.Remove(this);

    private bool IsExpected(Exception error) => isExpected?.Invoke(error) == true || error
        is ControlPlaneException or StartException or OperationException or CertificateException or IOException
        or UnauthorizedAccessException or OperationCanceledException;

    /// <summary>Also for a part of a step that fails without holding up the others.</summary>
    [LoggerMessage(5004, LogLevel.Warning, "Cannot {What}, and will try again: {Cause}")]
    public static partial void LogRetry(ILogger logger, string what, string cause);

    [LoggerMessage(7000, LogLevel.Error, "Cannot {What}, and will try again.")]
    private static partial void LogFault(ILogger logger, string what, Exception error);
}

/// <summary>A background loop in the status.</summary>
internal sealed record LoopReport
{
    /// <summary>The work, such as "install certificates".</summary>
    public required string Name { get; init; }

    /// <summary>When a step last succeeded. Null if none has.</summary>
    public DateTimeOffset? LastSuccess { get; init; }

    /// <summary>The last error, also after a later success. Null if there was none.</summary>
    public string? LastError { get; init; }

    /// <summary>When that happened.</summary>
    public DateTimeOffset? LastErrorAt { get; init; }

    /// <summary>Since when all steps have failed. Null if the last one has succeeded.</summary>
    public DateTimeOffset? FailingSince { get; init; }

    /// <summary>The last error was one of the control plane, which has its own alerts.</summary>
    internal bool WaitsForControlPlane { get; init; }
}
