using Grpc.Core;

namespace Gateway.Replication.Control.Etcd;

/// <summary>
/// Ends the watches at a member that no longer follows the leader. A member whose disk hangs answers pings and keeps its streams open,
/// but reports no change. Only a read shows that.
/// </summary>
/// <remarks>Any thread. It asks a member once in each period, however many watches that has.</remarks>
/// <param name="probe">A read that needs the member to be current.</param>
internal sealed class EtcdStreamGuard(Func<CallInvoker, CallOptions, Task<Api.RangeResponse>> probe, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<EtcdMember, HashSet<IDisposable>> _streams = [];

    /// <summary>The result is guarded until it is disposed.</summary>
    public AsyncServerStreamingCall<T> Guard<T>(EtcdMember member, AsyncServerStreamingCall<T> stream)
    {
        bool isFirst;
        lock (_gate)
        {
            isFirst = _streams.TryAdd(member, []);
            _streams[member].Add(stream);
        }

        if (isFirst) _ = GuardAsync(member);
        return new(stream.ResponseStream, stream.ResponseHeadersAsync, stream.GetStatus, stream.GetTrailers, () =>
        {
            lock (_gate) _streams.GetValueOrDefault(member)?.Remove(stream);
            stream.Dispose();
        });
    }

    private async Task GuardAsync(EtcdMember member)
    {
        using var ticks = new PeriodicTimer(Period, time);
        while (await ticks.WaitForNextTickAsync() && ListOrForget(member) is { } streams)
        {
            if (await IsSilentAsync(member)) Array.ForEach(streams, stream => stream.Dispose());
        }
    }

    private IDisposable[]? ListOrForget(EtcdMember member)
    {
        lock (_gate)
        {
            if (_streams[member].Count > 0) return [.. _streams[member]];

            _streams.Remove(member);
            return null;
        }
    }

    private async Task<bool> IsSilentAsync(EtcdMember member)
    {
        try
        {
            await member.AskAsync(probe, CancellationToken.None);
            return false;
        }
        catch (EtcdException error)
        {
            // A member that refuses, as during an election, ends its watches itself if it must.
            return error.IsTimeout;
        }
        catch (ObjectDisposedException)
        {
            // Its connection was closed, and the streams with it.
            return false;
        }
    }
}
