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

    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly EtcdToken? _token;
    private readonly EtcdMember[] _members;
    private int _preferred;

    /// <exception cref="ControlPlaneException">A certificate or key cannot be read.</exception>
    public EtcdClient(EtcdOptions options, TimeProvider time, ILogger logger)
    {
        ArgumentOutOfRangeException.ThrowIfZero(options.Endpoints.Count);
        (_timeout, _time) = (options.CallTimeout, time);
        var tls = EtcdTransport.ReadCertificates(options);
        _token = options.Credentials is null ? null : new EtcdToken(options.Credentials);
        _members =
        [
            .. options.Endpoints.Select(address => new EtcdMember(
                EtcdTransport.Open(address, tls, options.ConnectTimeout), address, _token, options.AttemptTimeout, time, logger)),
        ];
    }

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
            var preferred = Volatile.Read(ref _preferred);
            try
            {
                return await _members[preferred].AskAsync(ask, cancellation);
            }
            catch (EtcdException error)
            {
                if (!error.IsOfMember) throw Refusal(error);

                Interlocked.CompareExchange(ref _preferred, (preferred + 1) % _members.Length, preferred);
                if (!repeatable && !error.WasNotExecuted) throw Lost(_members[preferred], error);
                if (_time.GetElapsedTime(began) > _timeout) throw Silence(error);
            }

            if (attempt % _members.Length == 0) await Task.Delay(Pause, _time, cancellation);
        }
    }

    public void Dispose()
    {
        foreach (var member in _members) member.Dispose();
        _token?.Dispose();
    }

    private static ControlPlaneException Refusal(EtcdException error)
    {
        var remedy = error.IsFull ? ". It is full: run etcdctl compact, etcdctl defrag and etcdctl alarm disarm" : "";
        return new ControlPlaneException($"etcd refused: {error.Message}{remedy}", error) { IsRefusal = true };
    }

    private static ControlPlaneException Lost(EtcdMember member, EtcdException error) =>
        new($"etcd at {member.Address} may or may not have applied the change: {error.Message}", error);

    private ControlPlaneException Silence(EtcdException error) =>
        new($"etcd does not answer at {string.Join(", ", _members.Select(member => member.Address))}: {error.Message}", error);
}
