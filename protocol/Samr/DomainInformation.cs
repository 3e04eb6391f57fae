using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Samr;

/// <summary>SAMPR_DOMAIN_INFO_BUFFER, MS-SAMR 2.2.3.17, of a domain that neither expires passwords nor locks accounts.</summary>
public sealed record DomainInformation(string Name, int Users, int Groups, int Aliases)
{
    private const uint Enabled = 1;
    private const uint Primary = 3;

    /// <summary>As a duration, which is negative.</summary>
    private const long Never = long.MinValue;

    /// <summary>False for an unknown level.</summary>
    public bool TryWrite(NdrWriter writer, ushort level) => SamrFields.TryWriteUnion(writer, level, fields => level switch
    {
        // The levels of MS-SAMR 2.2.3.16. The 64-bit fields of 11 and 12 need no padding where they are.
        1 => fields.Shorts(1, 0).Numbers(0).Times(Never, 0),
        2 => WriteGeneral(fields),
        3 => fields.Times(Never),
        4 or 6 => fields.Texts(""),
        5 => fields.Texts(Name),
        7 => fields.Numbers(Primary),
        8 => fields.Times(0, 0),
        9 => fields.Numbers(Enabled),
        11 => WriteGeneral(fields).Times(0, 0).Shorts(0),
        12 => fields.Times(0, 0).Shorts(0),
        13 => fields.Times(0, 0, 0),
        _ => null,
    });

    private SamrFields WriteGeneral(SamrFields fields) =>
        fields.Times(Never).Texts("", Name, "").Times(0).Numbers(Enabled, Primary, 0, (uint)Users, (uint)Groups, (uint)Aliases);
}
