using System.Text.Json;
using Gateway.Replication.Control.Etcd.Api;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Control.Etcd;

/// <summary>The calls that administer etcd, sent to one member. Each is attempted once.</summary>
/// <remarks>Any thread. All calls throw <see cref="ControlPlaneException"/>; a change may then have happened or not.</remarks>
public sealed class EtcdAdministration : IDisposable
{
    private const int VersionBytesMax = 4096;

    private readonly EtcdClient _client;
    private readonly EtcdOptions _options;
    private readonly TimeProvider _time;

    /// <param name="options">Its endpoints are not used.</param>
    /// <exception cref="ControlPlaneException">A certificate or key cannot be read.</exception>
    public EtcdAdministration(Uri endpoint, EtcdOptions options, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options with { Endpoints = [endpoint], CallTimeout = TimeSpan.MinValue, HedgeDelay = null };
        (_client, _time) = (new EtcdClient(_options, time, NullLogger.Instance), time);
    }

    /// <summary>The values of a cluster, as this member returns them. It is valid until this object is disposed.</summary>
    public IControlPlane ValuesOf(Guid cluster) => new EtcdControlPlane(_client, cluster, _time, NullLogger.Instance);

    /// <summary>Fails if the member knows no leader. It is the only call that a learner answers.</summary>
    public async Task<EtcdStatus> StatusAsync(CancellationToken cancellation)
    {
        var status = await AskAsync((calls, options) => Upkeep(calls).StatusAsync(new StatusRequest(), options), cancellation);
        return new EtcdStatus
        {
            Cluster = status.Header.ClusterId,
            Member = status.Header.MemberId,
            Leader = status.Leader,
            Term = status.RaftTerm,
            IsLearner = status.IsLearner,
            Revision = status.Header.Revision,
            FileBytes = status.DbSize,
            UsedBytes = status.DbSizeInUse,
            IsFull = status.Errors.Any(error => error.Contains("NOSPACE", StringComparison.Ordinal)),
        };
    }

    /// <summary>The lowest minor version that all members have had; null in the first moments of a cluster.</summary>
    /// <remarks>etcd gives it only by this request, not over gRPC.</remarks>
    public async Task<Version?> ClusterVersionAsync(CancellationToken cancellation)
    {
        var handler = EtcdTransport.Connect(EtcdTransport.ReadCertificates(_options), _options.ConnectTimeout);
        using var http = new HttpClient(handler) { Timeout = _options.AttemptTimeout, MaxResponseContentBufferSize = VersionBytesMax };
        var url = new Uri(_options.Endpoints[0], "version");
        try
        {
            using var json = JsonDocument.Parse(await http.GetStringAsync(url, cancellation));
            return Version.TryParse(json.RootElement.GetProperty("etcdcluster").GetString(), out var version) ? version : null;
        }
        catch (Exception error) when (error
            is HttpRequestException or OperationCanceledException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw new ControlPlaneException($"{url} gives no version: {error.Message}", error);
        }
    }

    /// <summary>The members that this one knows. The list is at least as new as the last value that was read from it.</summary>
    public async Task<IReadOnlyList<EtcdPeer>> ListMembersAsync(CancellationToken cancellation) => PeersOf(
        (await AskAsync((calls, options) => Members(calls).MemberListAsync(new MemberListRequest(), options), cancellation)).Members);

    /// <summary>Returns all members, including the new one. etcd refuses a second learner.</summary>
    public async Task<IReadOnlyList<EtcdPeer>> AddLearnerAsync(string peerUrl, CancellationToken cancellation)
    {
        var request = new MemberAddRequest { PeerURLs = { peerUrl }, IsLearner = true };
        return PeersOf((await AskAsync((calls, options) => Members(calls).MemberAddAsync(request, options), cancellation)).Members);
    }

    /// <summary>etcd refuses while the learner has not caught up.</summary>
    public Task PromoteAsync(ulong member, CancellationToken cancellation) =>
        AskAsync((calls, options) => Members(calls).MemberPromoteAsync(new MemberPromoteRequest { ID = member }, options), cancellation);

    public Task RemoveAsync(ulong member, CancellationToken cancellation) =>
        AskAsync((calls, options) => Members(calls).MemberRemoveAsync(new MemberRemoveRequest { ID = member }, options), cancellation);

    /// <summary>Only the leader accepts it.</summary>
    public Task MoveLeaderAsync(ulong member, CancellationToken cancellation) =>
        AskAsync((calls, options) => Upkeep(calls).MoveLeaderAsync(new MoveLeaderRequest { TargetID = member }, options), cancellation);

    /// <summary>Drops the values that were replaced before the revision, unless they are dropped already.</summary>
    public async Task CompactAsync(long revision, CancellationToken cancellation)
    {
        var request = new CompactionRequest { Revision = revision, Physical = true };
        try
        {
            await AskAsync((calls, options) => new KV.KVClient(calls).CompactAsync(request, options), cancellation);
        }
        catch (ControlPlaneException error) when (error.InnerException is EtcdException { IsCompacted: true })
        {
            // Nothing was left to do.
        }
    }

    /// <summary>Returns the free pages of this member's database to the file system. The member answers nothing meanwhile.</summary>
    public Task DefragmentAsync(CancellationToken cancellation) =>
        AskAsync((calls, options) => Upkeep(calls).DefragmentAsync(new DefragmentRequest(), options), cancellation);

    /// <summary>Clears the alarm NOSPACE of all members. Other alarms stay.</summary>
    public async Task ClearFullAsync(CancellationToken cancellation)
    {
        var raised = await AskAsync((calls, options) => Upkeep(calls).AlarmAsync(new AlarmRequest(), options), cancellation);
        foreach (var alarm in raised.Alarms.Where(alarm => alarm.Alarm == AlarmType.Nospace))
        {
            var clear = new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = alarm.MemberID,
                Alarm = alarm.Alarm,
            };
            await AskAsync((calls, options) => Upkeep(calls).AlarmAsync(clear, options), cancellation);
        }
    }

    public void Dispose() => _client.Dispose();

    private static Cluster.ClusterClient Members(CallInvoker calls) => new(calls);

    private static Maintenance.MaintenanceClient Upkeep(CallInvoker calls) => new(calls);

    private static EtcdPeer[] PeersOf(IEnumerable<Member> members) =>
        [.. members.Select(member => new EtcdPeer(member.ID, member.PeerURLs.FirstOrDefault() ?? "", member.IsLearner))];

    private Task<T> AskAsync<T>(Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> ask, CancellationToken cancellation) =>
        _client.AskAsync((calls, options) => ask(calls, options).ResponseAsync, repeatable: true, cancellation);
}

/// <summary>An entry in etcd's list of members.</summary>
/// <param name="Url">Where the other members reach it.</param>
/// <param name="IsLearner">It receives all changes, but does not vote and serves no clients.</param>
public sealed record EtcdPeer(ulong Id, string Url, bool IsLearner);

/// <summary>What a member reports about itself. Cluster, member and leader are etcd's own ids.</summary>
public sealed record EtcdStatus
{
    public ulong Cluster { get; init; }

    public ulong Member { get; init; }

    /// <summary>0 if the member knows none.</summary>
    public ulong Leader { get; init; }

    /// <summary>Grows with each election.</summary>
    public ulong Term { get; init; }

    public bool IsLearner { get; init; }

    public long Revision { get; init; }

    /// <summary>The size of its database, which counts against the quota.</summary>
    public long FileBytes { get; init; }

    /// <summary>The part of <see cref="FileBytes"/> that is not free.</summary>
    public long UsedBytes { get; init; }

    /// <summary>Some member has raised the alarm NOSPACE, so all refuse writes.</summary>
    public bool IsFull { get; init; }
}
