using System.Text;
using Gateway.Replication.Control.Etcd.Api;
using Google.Protobuf;
using Grpc.Core;

namespace Gateway.Replication.Control.Etcd;

/// <summary>The requests to etcd, for keys below the cluster's prefix.</summary>
/// <remarks>Any thread. All methods throw <see cref="ControlPlaneException"/>.</remarks>
internal sealed class EtcdStore(EtcdClient client, string root) : IDisposable
{
    /// <summary>The value of a key, or null.</summary>
    public async Task<KeyValue?> FindAsync(string key, CancellationToken cancellation) =>
        (await RangeAsync(new RangeRequest { Key = Whole(key) }, cancellation)).Kvs.FirstOrDefault();

    /// <summary>All values under the prefix, and the revision of the store at which they were read.</summary>
    public async Task<(SortedDictionary<string, ControlValue> Values, long Revision)> ListAsync(
        string prefix, CancellationToken cancellation)
    {
        var found = await RangeAsync(new RangeRequest { Key = Whole(prefix), RangeEnd = EndOf(prefix) }, cancellation);
        var values = new SortedDictionary<string, ControlValue>(StringComparer.Ordinal);
        foreach (var value in found.Kvs) values[KeyOf(value)] = ValueOf(value);
        return (values, RevisionOf(found.Header));
    }

    /// <summary>Sets a value if the key was last changed at the revision; 0 expects that there is no value.</summary>
    /// <returns>The revision of the new value; null when the condition does not hold.</returns>
    public Task<long?> PutIfAtAsync(string key, long revision, string json, CancellationToken cancellation)
    {
        // A value that is attached to a lease stays attached. etcd refuses this option for a key that has no value.
        var put = new PutRequest { Key = Whole(key), Value = ByteString.CopyFromUtf8(json), IgnoreLease = revision != 0 };
        return ChangeAsync(IsAt(key, revision), new RequestOp { RequestPut = put }, cancellation);
    }

    /// <summary>Sets a value and attaches it to the lease, if the key has no value.</summary>
    /// <inheritdoc cref="PutIfAtAsync" path="/returns"/>
    public Task<long?> PutIfAbsentAsync(string key, string json, long lease, CancellationToken cancellation) =>
        ChangeAsync(IsAt(key, 0), PutLeased(key, json, lease), cancellation);

    /// <summary>Replaces a value if it is still attached to the lease.</summary>
    /// <inheritdoc cref="PutIfAtAsync" path="/returns"/>
    public Task<long?> PutIfLeasedAsync(string key, string json, long lease, CancellationToken cancellation)
    {
        var isLeased = new Compare { Key = Whole(key), Target = Compare.Types.CompareTarget.Lease, Lease = lease };
        return ChangeAsync(isLeased, PutLeased(key, json, lease), cancellation);
    }

    /// <summary>Removes a value if the key was last changed at the revision.</summary>
    /// <returns>Null when the condition does not hold.</returns>
    public Task<long?> DeleteIfAtAsync(string key, long revision, CancellationToken cancellation) => ChangeAsync(
        IsAt(key, revision), new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Whole(key) } }, cancellation);

    /// <summary>All changes under the prefix from the revision on.</summary>
    public Task<AsyncServerStreamingCall<WatchResponse>> WatchAsync(string prefix, long fromRevision, CancellationToken cancellation)
    {
        var range = new WatchCreateRequest { Key = Whole(prefix), RangeEnd = EndOf(prefix), StartRevision = fromRevision };
        return client.OpenStreamAsync(
            async (calls, options) =>
            {
                var changes = new Watch.WatchClient(calls).Watch(new WatchRequest { CreateRequest = range }, options);
                await changes.ResponseHeadersAsync;
                return changes;
            },
            cancellation);
    }

    /// <inheritdoc cref="EtcdLease.GrantAsync"/>
    public Task<EtcdLease> GrantLeaseAsync(long seconds, CancellationToken cancellation) =>
        EtcdLease.GrantAsync(client, seconds, cancellation);

    /// <summary>The key below the cluster's prefix.</summary>
    public string KeyOf(KeyValue value) => value.Key.ToStringUtf8()[root.Length..];

    public static ControlValue ValueOf(KeyValue value) => new(value.ModRevision, value.Value.ToStringUtf8());

    public void Dispose() => client.Dispose();

    private ByteString Whole(string key) => ByteString.CopyFromUtf8(root + key);

    // The first key after all those with the prefix. The last byte can be raised, because no UTF-8 text ends in 0xff.
    private ByteString EndOf(string prefix)
    {
        var end = Encoding.UTF8.GetBytes(root + prefix);
        end[^1]++;
        return ByteString.CopyFrom(end);
    }

    private Compare IsAt(string key, long revision) =>
        new() { Key = Whole(key), Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };

    private RequestOp PutLeased(string key, string json, long lease) =>
        new() { RequestPut = new PutRequest { Key = Whole(key), Value = ByteString.CopyFromUtf8(json), Lease = lease } };

    private static long RevisionOf(ResponseHeader? header) => header?.Revision ?? 0;

    private Task<RangeResponse> RangeAsync(RangeRequest range, CancellationToken cancellation) => client.AskAsync(
        (calls, options) => new KV.KVClient(calls).RangeAsync(range, options).ResponseAsync, repeatable: true, cancellation);

    private async Task<long?> ChangeAsync(Compare condition, RequestOp change, CancellationToken cancellation)
    {
        var transaction = new TxnRequest { Compare = { condition }, Success = { change } };
        var answer = await client.AskAsync(
            (calls, options) => new KV.KVClient(calls).TxnAsync(transaction, options).ResponseAsync, repeatable: false, cancellation);
        return answer.Succeeded ? RevisionOf(answer.Header) : null;
    }
}
