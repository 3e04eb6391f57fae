using Gateway.Replication.Control.Etcd.Api;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Control.Etcd;

/// <summary>
/// Returns the values under a prefix, first as they are and then again after changes. When the stream of changes breaks, all values are
/// listed again, whatever the reason: a member has stopped, the changes are compacted away, or etcd was restored from a backup and its
/// revisions continue below those already seen. There are few values, and no user needs to see each change.
/// </summary>
/// <remarks>For one reader. Changes that it does not read in time stay at the server and come together later.</remarks>
internal sealed class EtcdWatch(EtcdStore store, string prefix, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>The pause before values are listed again after a break.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private SortedDictionary<string, ControlValue>? _values;
    private AsyncServerStreamingCall<WatchResponse>? _changes;
    private Task<bool>? _next;

    /// <exception cref="ControlPlaneException">etcd does not answer or refuses.</exception>
    public async ValueTask<ControlView> NextAsync(CancellationToken cancellation)
    {
        while (true)
        {
            if (_changes is null ? await BeginAsync(cancellation) : await FollowAsync(_changes.ResponseStream, cancellation))
                return new ControlView(new SortedDictionary<string, ControlValue>(_values!, StringComparer.Ordinal));
        }
    }

    public void Dispose() => End();

    /// <returns>True when there is something new.</returns>
    private async ValueTask<bool> BeginAsync(CancellationToken cancellation)
    {
        var (values, revision) = await store.ListAsync(prefix, cancellation);
        _changes = await store.WatchAsync(prefix, revision + 1, cancellation);
        var changed = _values is null || !_values.SequenceEqual(values);
        _values = values;
        return changed;
    }

    /// <summary>Applies the changes that have arrived, and waits if there are none.</summary>
    private async ValueTask<bool> FollowAsync(IAsyncStreamReader<WatchResponse> changes, CancellationToken cancellation)
    {
        var changed = false;
        try
        {
            do
            {
                // If the caller is cancelled, the next call continues with the same read.
                _next ??= changes.MoveNext(CancellationToken.None);
                if (!await _next.WaitAsync(cancellation)) throw Broken("the stream was closed");

                changed |= Apply(changes.Current);
                _next = changes.MoveNext(CancellationToken.None);
            }
            while (_next.IsCompleted);
        }
        catch (RpcException error)
        {
            Log.WatchBroke(logger, prefix, error.Status.Detail);
            End();
            if (!changed) await Task.Delay(Pause, time, cancellation);
        }

        return changed;
    }

    private bool Apply(WatchResponse answer)
    {
        // etcd does not always say that it has given up a watch whose changes are compacted away.
        if (answer.Canceled || answer.CompactRevision != 0) throw Broken($"etcd cancelled it, {answer.CancelReason}");

        foreach (var change in answer.Events)
        {
            var key = store.KeyOf(change.Kv);
            if (change.Type == Event.Types.EventType.Delete) _values!.Remove(key);
            else _values![key] = EtcdStore.ValueOf(change.Kv);
        }

        return answer.Events.Count > 0;
    }

    private static RpcException Broken(string cause) => new(new Status(StatusCode.Aborted, cause));

    private void End()
    {
        _changes?.Dispose();
        _changes = null;

        // The read will fail, and is not awaited. So its exception is observed here.
        _next?.ContinueWith(static ended => ended.Exception, TaskScheduler.Default);
        _next = null;
    }
}
