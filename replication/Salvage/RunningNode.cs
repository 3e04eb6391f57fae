using Gateway.Replication.Links;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Salvage;

/// <summary>A node that is reached over the network. Asking it creates no copy and changes no promise.</summary>
public sealed class RunningNode(string name, INodeConnector connector, LinkTrust trust, TimeProvider time)
{
    public string Name => name;

    /// <summary>Opens the copies that an owner has used. The caller disposes them.</summary>
    /// <exception cref="IOException">The node is unreachable or refuses. The message says why.</exception>
    public async Task<IReadOnlyList<ISurveyedCopy>> OpenCopiesAsync(CancellationToken cancellation)
    {
        var copies = new List<ISurveyedCopy>();
        try
        {
            foreach (var volume in await ListAsync(cancellation))
                copies.Add(await RunningCopy.OpenAsync(name, volume, await ConnectAsync(volume, cancellation), time, cancellation));
            return copies;
        }
        catch (Exception error)
        {
            foreach (var copy in copies) await copy.DisposeAsync();
            if (error is LinkRefusedException refused) throw new IOException(refused.Cause, error);
            throw;
        }
    }

    private async Task<Guid[]> ListAsync(CancellationToken cancellation)
    {
        try
        {
            await using var link = await ConnectAsync(Guid.Empty, cancellation);
            var held = await link.AskAsync<HeldVolumesRequest, HeldVolumes>(FrameKind.HeldVolumes, new(Guid.Empty), cancellation);
            return held.Reply.Volumes.ToArray();
        }
        catch (LinkRefusedException refused) when (refused.Reason == LinkRefusal.Unavailable)
        {
            // It has no copy to enter.
            return [];
        }
    }

    private Task<SingleLink> ConnectAsync(Guid volume, CancellationToken cancellation) => SingleLink.ConnectAsync(
        LinkHandshake.SurveyVersion,
        new NodeLinkOptions { Node = name, Volume = volume, Connector = connector, Trust = trust }, time, cancellation);
}
