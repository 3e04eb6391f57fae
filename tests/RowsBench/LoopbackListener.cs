using System.Net;
using Gateway.Replication.Links;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.RowsBench;

/// <summary>A node's port on loopback.</summary>
internal sealed class LoopbackListener(WebApplication application, int port) : IAsyncDisposable
{
    public INodeConnector Connector => new TcpNodeConnector("127.0.0.1", port);

    public static async Task<LoopbackListener> StartAsync(INodeVolumes node, LinkTrust trust)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(new NodeConnectionHandler(
            node, trust, TimeProvider.System, NullLogger<NodeConnectionHandler>.Instance));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, endpoint => endpoint.UseConnectionHandler<NodeConnectionHandler>()));
        var application = builder.Build();
        await application.StartAsync();
        var address = application.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single();
        return new LoopbackListener(application, new Uri(address).Port);
    }

    public async ValueTask DisposeAsync()
    {
        await application.StopAsync();
        await application.DisposeAsync();
    }
}
