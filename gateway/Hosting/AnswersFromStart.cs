using Gateway.Cluster.Reports;

namespace Gateway.Hosting;

/// <summary>
/// Answers administrative requests from the start of the process. Until the gateway has started, it only reports what the
/// process is waiting for.
/// </summary>
/// <remarks>Any thread.</remarks>
/// <param name="waits">Returns what the process waits for now; null for nothing.</param>
internal sealed class AnswersFromStart(Func<string?> waits) : AdminEndpoint.IAnswers
{
    public const string NotStarted = "the gateway has not started yet";

    private volatile AdminEndpoint.IAnswers? _answers;

    /// <exception cref="StartException">The gateway has not started yet.</exception>
    private AdminEndpoint.IAnswers Now => _answers ?? throw new StartException(Reason);

    public string Reason => $"{NotStarted}{(waits() is { } what ? $", it is waiting for {what}" : "")}";

    /// <summary>Passes all further requests to <paramref name="answers"/>.</summary>
    public void Begin(AdminEndpoint.IAnswers answers) => _answers = answers;

    public StatusReport Status() => Now.Status();

    public Task<VerifyReport?> VerifyAsync(string? path, CancellationToken cancellation) => Now.VerifyAsync(path, cancellation);

    public Task<HealReport?> HealAsync(string? path, bool now, CancellationToken cancellation) => Now.HealAsync(path, now, cancellation);

    public Task<byte[]?> ChangeUsersAsync(byte[] message, CancellationToken cancellation) => Now.ChangeUsersAsync(message, cancellation);

    public Task<byte[]?> ChangeNodesAsync(byte[] message, CancellationToken cancellation) => Now.ChangeNodesAsync(message, cancellation);

    public Task<byte[]?> ChangeVolumesAsync(byte[] message, CancellationToken cancellation) =>
        Now.ChangeVolumesAsync(message, cancellation);
}
