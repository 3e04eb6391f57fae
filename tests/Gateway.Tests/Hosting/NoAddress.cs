using Gateway.Network.Addresses;

namespace Gateway.Tests.Hosting;

/// <summary>A service address that does nothing. Clients know the gateway's address.</summary>
internal sealed class NoAddress : IServiceAddress
{
    public AddressPlan Plan => AddressPlan.Empty;

    public Task TakeAsync(string volume, CancellationToken cancellation) => Task.CompletedTask;

    public Task<bool> RecordConnectionsAsync(string volume) => Task.FromResult(false);

    public Task ReleaseAsync(string volume, CancellationToken cancellation) => Task.CompletedTask;
}
