using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Rquota;

/// <summary>getquota_args and ext_getquota_args. A view of the request.</summary>
/// <remarks><code>path | type (only in version 2) | id</code></remarks>
public readonly ref struct GetQuotaArgs
{
    public required ReadOnlySpan<byte> Path { get; init; }

    public required RquotaType Type { get; init; }

    public required uint Id { get; init; }

    public static bool TryParse(ReadOnlySpan<byte> arguments, uint version, out GetQuotaArgs args)
    {
        var reader = new XdrReader(arguments);
        args = new GetQuotaArgs
        {
            Path = reader.ReadOpaque(RquotaProtocol.PathBytesMax),
            Type = version == RquotaProtocol.Version1 ? RquotaType.User : (RquotaType)reader.ReadUInt32(),
            Id = reader.ReadUInt32(),
        };
        return reader.IsComplete;
    }
}
