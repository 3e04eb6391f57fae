using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Gateway.Cluster.Reports;
using Gateway.Replication.Control;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>A request that expires, so that it cannot be replayed later.</summary>
internal interface ITimedRequest
{
    /// <summary>Seconds since 1970.</summary>
    long IssuedAt { get; }
}

/// <summary>Opens sealed requests of one kind, carries out each only once, and seals the answers.</summary>
/// <param name="context">What the requests are sealed for. Requests of other kinds cannot be opened.</param>
/// <remarks>Any thread.</remarks>
internal sealed class SealedRequests<TRequest, TAnswer>(
    AdminSeal seal, byte[] context, TimeProvider time, JsonTypeInfo<TRequest> requestType, JsonTypeInfo<TAnswer> answerType)
    where TRequest : class, ITimedRequest
{
    /// <summary>Longer than a request takes, and short enough that a recorded one is of little use.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    // Only callers who know the secret can add to it, and expired nonces are removed.
    private readonly Dictionary<string, DateTimeOffset> _done = [];

    /// <summary>Returns the sealed answer, or null if the request must not be answered.</summary>
    /// <param name="refuse">Creates the answer from the message of a failed operation. These routes have no error codes.</param>
    public async Task<byte[]?> AnswerAsync(byte[] message, Func<TRequest, Task<TAnswer>> run, Func<string, TAnswer> refuse)
    {
        if (!seal.TryOpen(message, context, out var text)) return null;

        TRequest? request;
        try
        {
            request = JsonSerializer.Deserialize(text, requestType);
        }
        catch (JsonException)
        {
            return null;
        }

        if (request is null || !TryBegin(request, Convert.ToHexString(message.AsSpan(0, AdminSeal.NonceBytes)))) return null;

        TAnswer answer;
        try
        {
            answer = await run(request);
        }
        catch (Exception error) when (error is OperationException or ControlPlaneException or StartException)
        {
            answer = refuse(error.Message);
        }

        return seal.Seal(JsonSerializer.SerializeToUtf8Bytes(answer, answerType), message);
    }

    private bool TryBegin(TRequest request, string nonce)
    {
        var now = time.GetUtcNow();
        if (Math.Abs((double)now.ToUnixTimeSeconds() - request.IssuedAt) > Validity.TotalSeconds) return false;

        lock (_gate)
        {
            foreach (var (old, expires) in _done)
            {
                if (expires < now) _done.Remove(old);
            }

            return _done.TryAdd(nonce, now + 2 * Validity);
        }
    }
}
