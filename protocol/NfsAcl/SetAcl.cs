using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Protocol.NfsAcl;

/// <summary>SETACL3args. The handle is a view of the request, alive as long as its buffer.</summary>
public readonly ref struct SetAclArgs
{
    /// <summary>Linux reserves four entries for an absent access list, as at mkdir below a minimal default list, and sends them.</summary>
    private const int UnusedBytes = 4 * 12;

    public required ReadOnlySpan<byte> Handle { get; init; }

    /// <summary>Which of the lists are to be set.</summary>
    public required NfsAclMask Mask { get; init; }

    public NfsAclEntry[] Access { get; init; }

    public NfsAclEntry[] Default { get; init; }

    public static bool TryParse(ReadOnlySpan<byte> arguments, out SetAclArgs args)
    {
        var reader = new XdrReader(arguments);
        var handle = reader.ReadOpaque(Nfs3Protocol.HandleBytesMax);
        var mask = (NfsAclMask)reader.ReadUInt32();
        args = new SetAclArgs
        {
            Handle = handle,
            Mask = mask,
            Access = NfsAclEntry.ReadList(ref reader, (mask & NfsAclMask.Access) != 0),
            Default = NfsAclEntry.ReadList(ref reader, (mask & NfsAclMask.Default) != 0),
        };
        return reader.IsComplete || (args.Access.Length == 0 && reader.Rest.Length == UnusedBytes);
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteOpaque(Handle);
        writer.WriteUInt32((uint)Mask);
        NfsAclEntry.WriteList(writer, Access, (Mask & NfsAclMask.Access) != 0);
        NfsAclEntry.WriteList(writer, Default, (Mask & NfsAclMask.Default) != 0);
    }
}

/// <summary>SETACL3res: attributes after the change, on success and on failure.</summary>
public readonly record struct SetAclRes(Nfs3Status Status, Nfs3Attributes? Attributes)
{
    public static bool TryParse(ReadOnlySpan<byte> result, out SetAclRes parsed)
    {
        var reader = new XdrReader(result);
        parsed = new SetAclRes((Nfs3Status)reader.ReadUInt32(), Nfs3Attributes.ReadOptional(ref reader));
        return reader.IsComplete;
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Status);
        Nfs3Attributes.WriteOptional(writer, Attributes);
    }
}
