using Gateway.Protocol.Portmap;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>Finds the programs of a peer. Throws what <see cref="RpcClient"/> throws.</summary>
internal static class PortLookup
{
    /// <summary>Asks a port mapper for the TCP port of a program; 0 if it has none.</summary>
    public static async Task<int> GetPortAsync(this RpcClient mapper, uint program, uint version, CancellationToken cancellation)
    {
        var wanted = new PortmapMapping(program, version, TransportProtocol.Tcp, 0);
        var answer = await mapper.CallAsync(
            PortmapProtocol.Program, PortmapProtocol.PortmapVersion, (uint)PortmapProcedure.GetPort, wanted.Write, cancellation);
        return answer.Succeeded ? (int)Math.Min(new XdrReader(answer.Results.Span).ReadUInt32(), int.MaxValue) : 0;
    }
}
