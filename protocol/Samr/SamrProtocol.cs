using Gateway.Protocol.DceRpc;

namespace Gateway.Protocol.Samr;

/// <summary>The Security Account Manager, MS-SAMR: the operations that read users and groups.</summary>
public static class SamrProtocol
{
    /// <summary>Names, RIDs or SIDs in one call, and entries in one page of a list.</summary>
    public const int EntriesMax = 1000;

    /// <summary>USER_NORMAL_ACCOUNT, MS-SAMR 2.2.1.12.</summary>
    public const uint NormalAccount = 0x10;

    /// <summary>SE_GROUP_MANDATORY, ENABLED_BY_DEFAULT and ENABLED, MS-SAMR 2.2.1.10.</summary>
    internal const uint GroupAttributes = 7;

    public static DceSyntax Syntax { get; } = new(new Guid("12345778-1234-abcd-ef00-0123456789ac"), 1, 0);

    /// <summary>True for the operations that create, change or delete something.</summary>
    public static bool Modifies(ushort operation) => Modifying.Contains(operation);

    private static ReadOnlySpan<ushort> Modifying =>
        [2, 9, 10, 12, 14, 21, 22, 23, 24, 26, 29, 30, 31, 32, 35, 37, 38, 45, 50, 52, 53, 54, 55, 58, 66, 73];
}

/// <summary>Operations, MS-SAMR 3.1.5.</summary>
public enum SamrOperation : ushort
{
    Connect = 0,
    CloseHandle = 1,
    QuerySecurityObject = 3,
    LookupDomain = 5,
    EnumerateDomains = 6,
    OpenDomain = 7,
    QueryInformationDomain = 8,
    EnumerateGroups = 11,
    EnumerateUsers = 13,
    EnumerateAliases = 15,
    GetAliasMembership = 16,
    LookupNames = 17,
    LookupIds = 18,
    OpenGroup = 19,
    QueryInformationGroup = 20,
    GetMembersInGroup = 25,
    OpenAlias = 27,
    QueryInformationAlias = 28,
    GetMembersInAlias = 33,
    OpenUser = 34,
    QueryInformationUser = 36,
    GetGroupsForUser = 39,
    QueryDisplayInformation = 40,
    GetDisplayEnumerationIndex = 41,
    QueryInformationDomain2 = 46,
    QueryInformationUser2 = 47,
    QueryDisplayInformation2 = 48,
    GetDisplayEnumerationIndex2 = 49,
    QueryDisplayInformation3 = 51,
    Connect2 = 57,
    Connect4 = 62,
    Connect5 = 64,
    RidToSid = 65,
}

/// <summary>DOMAIN_DISPLAY_INFORMATION, MS-SAMR 2.2.8.12, without the classes in an OEM code page.</summary>
public enum DisplayClass : ushort
{
    User = 1,
    Machine = 2,
    Group = 3,
}

/// <summary>A user, a group or a domain in a list.</summary>
/// <param name="Flags">The account control of a user.</param>
public readonly record struct SamrEntry(uint RelativeId, string Name, uint Flags = 0);
