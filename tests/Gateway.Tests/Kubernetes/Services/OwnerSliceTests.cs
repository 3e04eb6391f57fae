using System.Net;
using Gateway.Kubernetes.Services;
using Gateway.Network.Addresses;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Gateway.Tests.Kubernetes.Services;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class OwnerSliceTests : IDisposable
{
    private readonly ApiServer _server = new();
    private readonly k8s.Kubernetes _api;

    public OwnerSliceTests() => _api = new(new KubernetesClientConfiguration { Host = "http://127.0.0.1" }, _server);

    private string Address => _server.Slice.Endpoints.Single().Addresses.Single();

    public void Dispose()
    {
        _api.Dispose();
        _server.Dispose();
    }

    [Test]
    public async Task An_owner_writes_once_and_a_standby_never()
    {
        Assert.That(await UpdateAsync("10.0.0.1", 1), Is.Not.Null);
        Assert.That(await UpdateAsync("10.0.0.1", 1), Is.Null);
        Assert.That(await At("10.0.0.2").UpdateAsync(() => Task.FromResult<SliceOwner?>(null), default), Is.Null);
        Assert.That((Address, _server.Slice.GetAnnotation(OwnerSlice.NodesAnnotation)), Is.EqualTo(("10.0.0.1", "n1,n2")));
    }

    [TestCase("10.0.0.3")]
    [TestCase("10.0.0.1", Description = "the slice has its address already")]
    public async Task An_owner_that_stalls_does_not_replace_a_later_one(string later)
    {
        await UpdateAsync("10.0.0.1", 1);
        await Assert.ThatAsync(() => At("10.0.0.2").UpdateAsync(StallAsync, default), Throws.TypeOf<HttpOperationException>());
        Assert.That(Address, Is.EqualTo(later));

        async Task<SliceOwner?> StallAsync()
        {
            await UpdateAsync(later, 3);
            return new SliceOwner(2, "n1,n2");
        }
    }

    [Test]
    public async Task A_volume_that_was_created_again_gets_its_Service()
    {
        await UpdateAsync("10.0.0.1", 9);
        await UpdateAsync("10.0.0.2", 1);
        Assert.That(Address, Is.EqualTo("10.0.0.2"));
    }

    [Test]
    public Task Another_address_family_is_explained() =>
        Assert.ThatAsync(() => UpdateAsync("fd00::1", 1), Throws.Exception.With.Message.Contains("ipFamily"));

    private OwnerSlice At(string address) => new(_api, new ServiceName("files", "nasgate", "storage"), IPAddress.Parse(address), "m1");

    private Task<SliceOwner?> UpdateAsync(string address, ulong epoch) =>
        At(address).UpdateAsync(() => Task.FromResult<SliceOwner?>(new(epoch, "n1,n2")), default);

    private sealed class ApiServer : DelegatingHandler
    {
        public V1EndpointSlice Slice { get; private set; } = new() { AddressType = "IPv4", Metadata = new() { ResourceVersion = "1" } };

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Content is not null)
            {
                var next = KubernetesJson.Deserialize<V1EndpointSlice>(await request.Content.ReadAsStringAsync(cancellationToken));
                if (next.ResourceVersion() != Slice.ResourceVersion()) return new(HttpStatusCode.Conflict);

                next.Metadata.ResourceVersion += "1";
                Slice = next;
            }

            return new() { RequestMessage = request, Content = new StringContent(KubernetesJson.Serialize(Slice)) };
        }
    }
}
