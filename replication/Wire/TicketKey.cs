using System.Buffers.Binary;
using System.Security.Cryptography;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Wire;

public readonly record struct TicketKeyRequest : IWireMessage<TicketKeyRequest>
{
    public void Write(WireWriter writer)
    {
    }

    public static TicketKeyRequest Read(ref WireReader reader) => default;
}

/// <summary>Makes and checks the tickets with which other nodes read from one node. That node gives it to gateways only.</summary>
public sealed class TicketKey : IWireMessage<TicketKey>
{
    private const int KeyBytes = 32;
    private const int GuidBytes = 16;
    private const int TicketBytes = 16;

    private readonly byte[] _key;

    private TicketKey(byte[] key) => _key = key;

    public static TicketKey Create() => new(RandomNumberGenerator.GetBytes(KeyBytes));

    public UInt128 Issue(Guid volume, SliceRef slice)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        Hash(volume, slice, hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }

    public bool Allows(in FetchSliceRequest request)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        Span<byte> shown = stackalloc byte[TicketBytes];
        Hash(request.Volume, request.Slice, hash);
        BinaryPrimitives.WriteUInt128LittleEndian(shown, request.Ticket);
        return CryptographicOperations.FixedTimeEquals(hash[..TicketBytes], shown);
    }

    public void Write(WireWriter writer) => writer.WriteRaw(_key);

    public static TicketKey Read(ref WireReader reader) => new(reader.ReadRaw(KeyBytes).ToArray());

    private void Hash(Guid volume, SliceRef slice, Span<byte> hash)
    {
        Span<byte> text = stackalloc byte[GuidBytes + SliceRef.Bytes];
        _ = volume.TryWriteBytes(text);
        slice.Write(text[GuidBytes..]);
        HMACSHA256.HashData(_key, text, hash);
    }
}
