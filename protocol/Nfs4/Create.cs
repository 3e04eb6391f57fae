using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>CREATE4args, RFC 8881 §18.4. The result is a <see cref="Nfs4Change"/> and the attributes that were set.</summary>
public readonly record struct Create4Args(Nfs4FileType Type, ReadOnlyMemory<byte> Name, Nfs4Attributes Attributes)
{
    /// <summary>Only for a symbolic link.</summary>
    public ReadOnlyMemory<byte> Target { get; init; }

    /// <summary>Only for a device.</summary>
    public (uint Major, uint Minor) Device { get; init; }

    public static Create4Args Read(ref XdrInput input)
    {
        var type = (Nfs4FileType)input.ReadUInt32();
        var target = type == Nfs4FileType.SymbolicLink ? input.ReadOpaque() : default;
        var device = IsDevice(type) ? (input.ReadUInt32(), input.ReadUInt32()) : default;
        return new(type, input.ReadOpaque(), Nfs4Attributes.Read(ref input)) { Target = target, Device = device };
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Type);
        if (Type == Nfs4FileType.SymbolicLink) writer.WriteOpaque(Target.Span);
        if (IsDevice(Type)) writer.WriteUInt64((ulong)Device.Major << 32 | Device.Minor);
        writer.WriteOpaque(Name.Span);
        Attributes.Write(writer);
    }

    private static bool IsDevice(Nfs4FileType type) => type is Nfs4FileType.BlockDevice or Nfs4FileType.CharacterDevice;
}
