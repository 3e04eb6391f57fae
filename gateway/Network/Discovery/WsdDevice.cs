using System.Security.Cryptography;
using Gateway.Protocol.WsDiscovery;

namespace Gateway.Network.Discovery;

/// <summary>The computer that Explorer shows, from its Hello to its Bye. Its messages are numbered across all links.</summary>
internal sealed class WsdDevice(WsdComputer computer)
{
    private uint _messages;

    public WsdComputer Computer => computer;

    /// <summary>Any thread.</summary>
    public WsdStamp NextStamp() => new(UuidOf(RandomNumberGenerator.GetBytes(16)), Interlocked.Increment(ref _messages));

    /// <summary>The first 16 bytes, with the version and variant of a random UUID (RFC 9562 §5.4).</summary>
    public static Guid UuidOf(byte[] random)
    {
        var bytes = random[..16];
        (bytes[6], bytes[8]) = ((byte)(bytes[6] & 0x0F | 0x40), (byte)(bytes[8] & 0x3F | 0x80));
        return new Guid(bytes, bigEndian: true);
    }
}
