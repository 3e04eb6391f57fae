using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;

namespace Gateway.Replication.Tests.Owner;

public sealed class VolumeSiteTests
{
    [Test]
    public async Task A_member_without_an_address_is_an_error_unless_it_has_just_left([Values] bool leaves)
    {
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        var (records, unknown) = (new VolumeRecords(cluster.Control), cluster[2].Name);

        var opening = cluster.OpenAsync(options => options with { Resolver = new ForgetfulResolver(options.Nodes, unknown, RemoveAsync) });

        if (leaves) Assert.That((await opening).Status.Nodes.Select(node => node.Node), Is.EqualTo([cluster[0].Name, cluster[1].Name]));
        else await Assert.ThatAsync(() => opening, Throws.TypeOf<VolumeLostException>().With.Message.Contains(unknown));

        async Task RemoveAsync()
        {
            var (version, record) = (await records.ReadAsync("files", default))!;
            if (leaves) await records.CompareAndSetAsync("files", version, record.ChangingTo([.. record.Members.Take(2)]).Changed(), default);
        }
    }

    private sealed class ForgetfulResolver(IReadOnlyList<NodeAddress> nodes, string unknown, Func<Task> whenAsked) : INodeResolver
    {
        public async ValueTask<NodeAddress?> FindAsync(string node, CancellationToken cancellation)
        {
            if (node != unknown) return nodes.Single(known => known.Node == node);
            await whenAsked();
            return null;
        }
    }
}
