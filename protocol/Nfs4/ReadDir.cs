using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>READDIR4args, RFC 8881 §18.23. Its dircount is only a hint, and is skipped.</summary>
/// <remarks>
/// <code>
/// result   verifier | { true | cookie | name | fattr4 } ... | false | end of directory
/// </code>
/// </remarks>
public readonly record struct ReadDir4Args(ulong Cookie, ulong Verifier, uint BytesMax, Nfs4Bitmap Wanted)
{
    /// <summary>The size of a result without entries.</summary>
    public const int EmptyBytes = 16;

    public static ReadDir4Args Read(ref XdrInput input)
    {
        var (cookie, verifier, _) = (input.ReadUInt64(), input.ReadUInt64(), input.ReadUInt32());
        return new(cookie, verifier, input.ReadUInt32(), Nfs4Bitmap.Read(ref input));
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Cookie);
        writer.WriteUInt64(Verifier);
        writer.WriteUInt32(BytesMax);
        writer.WriteUInt32(BytesMax);
        Wanted.Write(writer);
    }
}
