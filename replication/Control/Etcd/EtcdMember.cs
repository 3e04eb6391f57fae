using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Control.Etcd;

/// <summary>One member of etcd. Calls have a time limit and carry a valid token.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="channel">The connection to the member, which this object disposes.</param>
/// <param name="token">Shared by all members; null when etcd needs none.</param>
/// <param name="timeout">The time limit of one attempt.</param>
internal sealed class EtcdMember(
    GrpcChannel channel, Uri address, EtcdToken? token, TimeSpan timeout, TimeProvider time, ILogger logger) : IDisposable
{
    private readonly CallInvoker _calls = channel.CreateCallInvoker();
    private bool _isSilent;

    public Uri Address => address;

    /// <summary>Makes one attempt.</summary>
    /// <param name="ask">
    /// Makes a call with the given options. Their time limit ends with the task: it does not apply to a stream after that.
    /// </param>
    /// <exception cref="EtcdException">The member refused or did not answer.</exception>
    public async Task<T> AskAsync<T>(Func<CallInvoker, CallOptions, Task<T>> ask, CancellationToken cancellation)
    {
        // Not a deadline of gRPC, because that follows the wall clock, which can be set.
        using var limit = new CancellationTokenSource(timeout, time);
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            var answer = await AskWithTokenAsync(ask, attempt.Token);
            if (Interlocked.Exchange(ref _isSilent, false)) Log.MemberAnswers(logger, address);
            return answer;
        }
        catch (Exception error) when (error is EtcdException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            var failure = error as EtcdException;
            if (failure is null || limit.IsCancellationRequested)
                failure = new EtcdException(new Status(StatusCode.DeadlineExceeded, $"no answer in {timeout.TotalSeconds:0.#} s"));

            // Logged once, and not for every attempt while the member is unreachable.
            if (failure.IsOfMember && !Interlocked.Exchange(ref _isSilent, true))
                Log.MemberPassedOver(logger, address, failure.Message);
            throw failure;
        }
    }

    public void Dispose() => channel.Dispose();

    // Makes a second call if the first one only shows that the token is no longer valid.
    private async Task<T> AskWithTokenAsync<T>(Func<CallInvoker, CallOptions, Task<T>> ask, CancellationToken attempt)
    {
        string? refused = null;
        while (true)
        {
            // This header makes a member that has lost the others refuse the request, instead of keeping it until they are back.
            var headers = new Metadata { { "hasleader", "true" } };
            var proof = token is null ? "" : await token.GetAsync(_calls, refused, attempt);
            if (proof.Length > 0) headers.Add("token", proof);
            try
            {
                return await ask(_calls, new CallOptions(headers, cancellationToken: attempt));
            }
            catch (RpcException error)
            {
                var failure = new EtcdException(error.Status);
                if (token is null || refused is not null || !failure.IsTokenRefused) throw failure;

                refused = proof;
            }
        }
    }
}
