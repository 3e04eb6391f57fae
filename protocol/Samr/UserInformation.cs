using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Samr;

/// <summary>SAMPR_USER_INFO_BUFFER, MS-SAMR 2.2.6.29, of a user without a profile whose password does not expire.</summary>
public readonly record struct UserInformation(uint RelativeId, string Name, uint PrimaryGroup, bool IsDisabled)
{
    private const uint Disabled = 0x1;
    private const uint DoesNotExpire = 0x200;
    private const long Never = long.MaxValue;

    /// <summary>The USER_ALL values of all fields except the secret ones, MS-SAMR 2.2.1.8.</summary>
    private const uint ReadableFields = 0x00FF_FFFF;

    /// <summary>USER_ACCOUNT codes, MS-SAMR 2.2.1.12.</summary>
    public uint AccountControl => SamrProtocol.NormalAccount | DoesNotExpire | (IsDisabled ? Disabled : 0);

    /// <summary>False for a level that is unknown or has a password.</summary>
    public bool TryWrite(NdrWriter writer, ushort level)
    {
        var user = this;
        return SamrFields.TryWriteUnion(writer, level, fields => user.WriteSeveral(fields, level) ?? user.WriteOne(fields, level));
    }

    private SamrFields? WriteSeveral(SamrFields fields, ushort level) => level switch
    {
        // General, preferences, logon, account, all: MS-SAMR 2.2.6.7, 2.2.6.8, 2.2.6.10, 2.2.6.11, 2.2.6.6.
        1 => fields.Texts(Name, "").Numbers(PrimaryGroup).EmptyTexts(2),
        2 => fields.EmptyTexts(2).Shorts(0, 0),
        3 => fields.Texts(Name, "").Numbers(RelativeId, PrimaryGroup).EmptyTexts(5).Times(0, 0, 0, 0, Never).AllHours().Shorts(0, 0)
            .Numbers(AccountControl),
        5 => fields.Texts(Name, "").Numbers(RelativeId, PrimaryGroup).EmptyTexts(6).Times(0, 0).AllHours().Shorts(0, 0).Times(0, Never)
            .Numbers(AccountControl),

        // After the names come two hashes, private data and a descriptor. Each is a length of 0 and a null pointer.
        21 => fields.Times(0, 0, 0, Never, 0, Never).Texts(Name).EmptyTexts(9).Numbers(0, 0, 0, 0, 0, 0, 0, 0)
            .Numbers(RelativeId, PrimaryGroup, AccountControl, ReadableFields).AllHours().Shorts(0, 0, 0, 0).Numbers(0),
        _ => null,
    };

    private SamrFields? WriteOne(SamrFields fields, ushort level) => level switch
    {
        4 => fields.AllHours(),
        6 => fields.Texts(Name, ""),
        7 => fields.Texts(Name),
        9 => fields.Numbers(PrimaryGroup),
        10 => fields.EmptyTexts(2),
        8 or (>= 11 and <= 14) or 20 => fields.EmptyTexts(1),
        16 => fields.Numbers(AccountControl),
        17 => fields.Times(Never),
        _ => null,
    };
}
