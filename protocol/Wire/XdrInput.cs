using System.Buffers.Binary;

namespace Gateway.Protocol.Wire;

/// <summary>Reads XDR by the rules of <see cref="XdrReader"/>, for a parser that keeps its place and its views across waits.</summary>
/// <remarks>A copy continues by itself from the same place.</remarks>
public struct XdrInput(ReadOnlyMemory<byte> input)
{
    private ReadOnlyMemory<byte> _rest = input;
    private bool _isBroken;

    /// <inheritdoc cref="XdrReader.Intact"/>
    public readonly bool Intact => !_isBroken;

    /// <inheritdoc cref="XdrReader.IsComplete"/>
    public readonly bool IsComplete => Intact && _rest.IsEmpty;

    public readonly ReadOnlyMemory<byte> Rest => _rest;

    public uint ReadUInt32() => BinaryPrimitives.TryReadUInt32BigEndian(Take(sizeof(uint)).Span, out var value) ? value : 0;

    public ulong ReadUInt64() => BinaryPrimitives.TryReadUInt64BigEndian(Take(sizeof(ulong)).Span, out var value) ? value : 0;

    public UInt128 ReadUInt128() => new(ReadUInt64(), ReadUInt64());

    public bool ReadBoolean() => ReadUpTo(1) == 1;

    /// <summary>Reads an enumeration or a count. A larger number is not intact.</summary>
    public uint ReadUpTo(uint valueMax)
    {
        var value = ReadUInt32();
        if (value <= valueMax) return value;
        Fail();
        return 0;
    }

    /// <inheritdoc cref="XdrReader.ReadOpaque"/>
    public ReadOnlyMemory<byte> ReadOpaque(int lengthMax = XdrWriter.LengthMax)
    {
        var bytes = Take((int)ReadUpTo((uint)lengthMax));
        Take(-bytes.Length & 3);
        return Intact ? bytes : default;
    }

    /// <summary>The next bytes, without padding.</summary>
    public ReadOnlyMemory<byte> Take(int count)
    {
        if (count > _rest.Length) Fail();
        if (_isBroken) return default;
        var bytes = _rest[..count];
        _rest = _rest[count..];
        return bytes;
    }

    /// <inheritdoc cref="XdrReader.Fail"/>
    public void Fail() => (_isBroken, _rest) = (true, default);
}
