using Gateway.Replication.Control.Etcd.Api;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Control.Etcd;

/// <summary>
/// Calls the members of etcd, and stays with one member as long as it answers. If it fails, a read goes on to the next member. A change
/// does so only when it is certain that it was not executed. After a lost answer only the caller can decide what to do.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class EtcdClient : IDisposable
{
    /// <summary>The pause between two rounds through all members.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private const int DelaysPerRepeat = 5;

    /// <summary>A read that only a member with a working leader answers. No key has this name.</summary>
    private static readonly RangeRequest Probe = new() { Key = ByteString.CopyFromUtf8("/") };

    private readonly EtcdOptions _options;
    private readonly TimeProvider _time;
    private readonly EtcdMemberList _members;
    private readonly EtcdStreamGuard _guard;

    /// <exception cref="ControlPlaneException">A certificate or key cannot be read.</exception>
    public EtcdClient(EtcdOptions options, TimeProvider time, ILogger logger) =>
        (_options, _time, _members, _guard) = (options, time, new EtcdMemberList(options, time, logger), new(ProbeAsync, time));

    /// <inheritdoc cref="EtcdMemberList.Use"/>
    public void Use(IReadOnlyList<Uri> endpoints) => _members.Use(endpoints);

    /// <summary>Makes a call to one member after another, until one answers or another attempt is not safe.</summary>
    /// <param name="ask">Makes the call with the given options.</param>
    /// <param name="repeatable">True when it does no harm if the call is executed twice, by one member or by two.</param>
    /// <param name="cancellation">Ends the wait. The call may be executed or not.</param>
    /// <exception cref="ControlPlaneException">etcd refused, or it is unknown whether the call was executed.</exception>
    public async Task<T> AskAsync<T>(
        Func<CallInvoker, CallOptions, Task<T>> ask, bool repeatable, CancellationToken cancellation)
    {
        var began = _time.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            var member = _members.Preferred;
            if (_options.HedgeDelay is { } delay)
            {
                if (repeatable) return (await RaceAsync(ask, delay, began, cancellation)).Answer;

                // A change that is forwarded to a dead leader is lost without a word. A read waits for the next leader.
                member = (await RaceAsync(ProbeAsync, delay, began, cancellation)).Member;
            }

            try
            {
                return await member.AskAsync(ask, cancellation);
            }
            catch (EtcdException error)
            {
                if (!error.IsOfMember) throw Refusal(error);

                if (_members.Preferred == member) _members.Preferred = _members.After(member);
                if (!repeatable && !error.WasNotExecuted) throw Lost(member, error);
                if (_time.GetElapsedTime(began) > _options.CallTimeout) throw Silence(error);
            }

            if (attempt % _members.Count == 0) await Task.Delay(Pause, _time, cancellation);
        }
    }

    /// <summary>Opens a stream of changes. With a hedge delay it also breaks when its member falls behind the others.</summary>
    /// <inheritdoc cref="AskAsync" path="/exception"/>
    public async Task<AsyncServerStreamingCall<T>> OpenStreamAsync<T>(
        Func<CallInvoker, CallOptions, Task<AsyncServerStreamingCall<T>>> open, CancellationToken cancellation)
    {
        if (_options.HedgeDelay is not { } delay) return await AskAsync(open, repeatable: true, cancellation);

        var (member, stream) = await RaceAsync(open, delay, _time.GetTimestamp(), cancellation);
        return _guard.Guard(member, stream);
    }

    public void Dispose() => _members.Dispose();

    private static Task<RangeResponse> ProbeAsync(CallInvoker calls, CallOptions options) =>
        new KV.KVClient(calls).RangeAsync(Probe, options).ResponseAsync;

    // Starts one attempt after each delay, and returns the first answer. A failure skips the delay, except at the end of a round.
    private async Task<(EtcdMember Member, T Answer)> RaceAsync<T>(
        Func<CallInvoker, CallOptions, Task<T>> ask, TimeSpan delay, long began, CancellationToken cancellation)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var running = new Dictionary<Task, (EtcdMember Member, long Sent)>();
        try
        {
            var next = _members.Preferred;
            for (var attempt = 1; ; attempt++, next = _members.After(next))
            {
                // A member that is merely slow must not be flooded with the same call.
                var isAsked = running.Values.Any(call => call.Member == next && _time.GetElapsedTime(call.Sent) < delay * DelaysPerRepeat);
                if (!isAsked) running.Add(next.AskAsync(ask, race.Token), (next, _time.GetTimestamp()));
                else if (attempt % _members.Count != 0) continue;

                var pause = Task.Delay(delay, _time, race.Token);
                while (await Task.WhenAny([.. running.Keys, pause]) is var ended && running.Remove(ended, out var call))
                {
                    try
                    {
                        var answer = await (Task<T>)ended;
                        _members.Preferred = call.Member;
                        return (call.Member, answer);
                    }
                    catch (EtcdException error)
                    {
                        if (!error.IsOfMember) throw Refusal(error);
                        if (_time.GetElapsedTime(began) > _options.CallTimeout) throw Silence(error);
                        if (call.Member == next && attempt % _members.Count != 0) break;
                    }
                }

                cancellation.ThrowIfCancellationRequested();
            }
        }
        finally
        {
            await race.CancelAsync();
            foreach (var loser in running.Keys) _ = ((Task<T>)loser).ContinueWith(Discard, TaskScheduler.Default);
        }
    }

    // An answer may be a stream, which stays open until it is disposed.
    private static void Discard<T>(Task<T> attempt)
    {
        if (attempt.Exception is null && !attempt.IsCanceled) (attempt.GetAwaiter().GetResult() as IDisposable)?.Dispose();
    }

    private static ControlPlaneException Refusal(EtcdException error)
    {
        var remedy = error.IsFull ? ". It is full: run etcdctl compact, etcdctl defrag and etcdctl alarm disarm" : "";
        return new ControlPlaneException($"etcd refused: {error.Message}{remedy}", error) { IsRefusal = true };
    }

    private static ControlPlaneException Lost(EtcdMember member, EtcdException error) =>
        new($"etcd at {member.Address} may or may not have applied the change: {error.Message}", error);

    private ControlPlaneException Silence(EtcdException error) =>
        new($"etcd does not answer at {string.Join(", ", _members.Addresses)}: {error.Message}", error);
}
