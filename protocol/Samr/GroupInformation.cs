using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Samr;

/// <summary>What describes a group or an alias. The methods return false for an unknown level.</summary>
public sealed record GroupInformation(string Name, int Members)
{
    /// <summary>SAMPR_GROUP_INFO_BUFFER, MS-SAMR 2.2.4.7.</summary>
    public bool TryWriteGroup(NdrWriter writer, ushort level) => SamrFields.TryWriteUnion(writer, level, fields => level switch
    {
        1 or 5 => fields.Texts(Name).Numbers(SamrProtocol.GroupAttributes, (uint)Members).Texts(""),
        2 => fields.Texts(Name),
        3 => fields.Numbers(SamrProtocol.GroupAttributes),
        4 => fields.Texts(""),
        _ => null,
    });

    /// <summary>SAMPR_ALIAS_INFO_BUFFER, MS-SAMR 2.2.5.6.</summary>
    public bool TryWriteAlias(NdrWriter writer, ushort level) => SamrFields.TryWriteUnion(writer, level, fields => level switch
    {
        1 => fields.Texts(Name).Numbers((uint)Members).Texts(""),
        2 => fields.Texts(Name),
        3 => fields.Texts(""),
        _ => null,
    });
}
