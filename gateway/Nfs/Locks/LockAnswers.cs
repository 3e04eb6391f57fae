using System.Security.Cryptography;
using Gateway.FileSystem;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;

namespace Gateway.Nfs.Locks;

/// <summary>
/// Remembers the replies to NLM calls, so that a late duplicate changes nothing. A LOCK that arrives after its UNLOCK would be held forever
/// without a holder, and an UNLOCK that arrives after the next LOCK would admit other clients.
/// </summary>
/// <remarks>Two concurrent duplicates are both executed: either reply is valid for both. Threading: any.</remarks>
internal sealed class LockAnswers(TimeProvider time)
{
    private readonly RecentAnswers<Nlm4Status> _answers = new();
    private readonly SipHash _hash = new(RandomNumberGenerator.GetBytes(SipHash.KeyBytes));
    private readonly Lock _gate = new();

    /// <summary>Executes the call, or returns its earlier reply.</summary>
    public async ValueTask<Nlm4Status> OnceAsync(RpcContext call, Func<ValueTask<Nlm4Status>> perform)
    {
        var request = HashOf(call);
        if (Find(request) is { } answer) return answer;

        var status = await perform();

        // The retry of such a call must be executed.
        if (status == Nlm4Status.DeniedGracePeriod || call.IsDisconnecting) return status;

        lock (_gate) _answers.Add(request, Now(), status);
        return status;
    }

    private Nlm4Status? Find(UInt128 request)
    {
        lock (_gate) return _answers.Find(request, Now());
    }

    private long Now() => (long)time.GetElapsedTime(0).TotalNanoseconds;

    private UInt128 HashOf(RpcContext call)
    {
        Span<byte> bytes = stackalloc byte[RequestKey.Bytes];
        new RequestKey(call).Write(bytes);
        return _hash.Hash(bytes);
    }
}
