using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Lsarpc;

namespace Gateway.Protocol.Kerberos;

/// <summary>The account and the groups in KERB_VALIDATION_INFO (MS-PAC 2.5). SIDs are binary; only enabled groups are listed.</summary>
public sealed record PacLogon(string Account, ReadOnlyMemory<byte> DomainSid, uint UserRid, uint PrimaryGroupRid)
{
    /// <summary>For each of the three lists. Windows allows 1,024 groups in all.</summary>
    public const int GroupsMax = 2048;

    private const int TextLettersMax = 4096;
    private const uint GroupEnabled = 4;
    private const uint HasExtraSids = 0x20;
    private const uint HasResourceGroups = 0x200;

    public IReadOnlyList<uint> GroupRids { get; init; } = [];

    public IReadOnlyList<byte[]> ExtraSids { get; init; } = [];

    /// <summary>Empty without domain-local groups.</summary>
    public ReadOnlyMemory<byte> ResourceDomainSid { get; init; }

    public IReadOnlyList<uint> ResourceRids { get; init; } = [];

    public static PacLogon? TryParse(ReadOnlySpan<byte> buffer)
    {
        // Type serialization version 1, little-endian (MS-RPCE 2.2.6).
        var reader = new NdrReader(buffer);
        if (reader.ReadBytes(8) is not [1, 0x10, 8, 0, ..]) return null;

        reader.ReadCount(Math.Max(0, buffer.Length - 16));
        reader.ReadUInt32();
        if (!reader.ReadPointer()) return null;

        var logon = Read(ref reader);
        return reader.Intact && logon is { Account.Length: > 0, DomainSid.IsEmpty: false } ? logon : null;
    }

    private static PacLogon Read(ref NdrReader reader)
    {
        // LogonTime to PasswordMustChange; EffectiveName; FullName to HomeDirectoryDrive; LogonCount and BadPasswordCount.
        reader.ReadBytes(48);
        var (names, profileTexts) = (CountTexts(ref reader, 1), CountTexts(ref reader, 5));
        reader.ReadUInt32();
        var (user, primary, groups, flags) = (reader.ReadUInt32(), reader.ReadUInt32(), ReadList(ref reader), reader.ReadUInt32());

        // UserSessionKey; LogonServer and LogonDomainName; LogonDomainId; Reserved1 to Reserved3.
        reader.ReadBytes(16);
        var (serverTexts, hasDomain) = (CountTexts(ref reader, 2), reader.ReadPointer());
        reader.ReadBytes(40);
        var (extras, hasResourceDomain, resources) = (ReadList(ref reader), reader.ReadPointer(), ReadList(ref reader));

        var account = names == 1 ? reader.ReadString(TextLettersMax) : "";
        while (profileTexts-- > 0) reader.ReadString(TextLettersMax);
        var groupRids = EnabledOf(ReadEntries(ref reader, groups));
        while (serverTexts-- > 0) reader.ReadString(TextLettersMax);
        var domain = hasDomain ? LookupSidsRequest.ReadSid(ref reader) : [];
        var extraSids = ReadSids(ref reader, extras);
        var resourceDomain = hasResourceDomain ? LookupSidsRequest.ReadSid(ref reader) : [];
        var resourceRids = EnabledOf(ReadEntries(ref reader, resources));
        return new PacLogon(account, domain, user, primary)
        {
            GroupRids = groupRids,
            ExtraSids = (flags & HasExtraSids) != 0 ? extraSids : [],
            ResourceDomainSid = resourceDomain,
            ResourceRids = (flags & HasResourceGroups) != 0 ? resourceRids : [],
        };
    }

    // Reads RPC_UNICODE_STRINGs, and returns how many have a text that follows the structure.
    private static int CountTexts(ref NdrReader reader, int strings)
    {
        var present = 0;
        while (strings-- > 0)
        {
            reader.ReadUInt32();
            if (reader.ReadPointer()) present++;
        }

        return present;
    }

    // A count and a pointer. Null if no array follows the structure.
    private static int? ReadList(ref NdrReader reader)
    {
        var count = reader.ReadCount(GroupsMax);
        if (reader.ReadPointer()) return count;
        if (count > 0) reader.Fail();
        return null;
    }

    // GROUP_MEMBERSHIP has a RID before its attributes, and KERB_SID_AND_ATTRIBUTES a pointer.
    private static List<(uint Value, bool IsEnabled)> ReadEntries(ref NdrReader reader, int? count)
    {
        var entries = new List<(uint, bool)>();
        if (count is not null && reader.ReadUInt32() != count) reader.Fail();
        while (entries.Count < count && reader.Intact) entries.Add((reader.ReadUInt32(), (reader.ReadUInt32() & GroupEnabled) != 0));
        return entries;
    }

    private static List<uint> EnabledOf(List<(uint Value, bool IsEnabled)> entries) =>
        [.. entries.Where(entry => entry.IsEnabled).Select(entry => entry.Value)];

    private static List<byte[]> ReadSids(ref NdrReader reader, int? count)
    {
        var sids = new List<byte[]>();
        foreach (var (pointer, isEnabled) in ReadEntries(ref reader, count))
        {
            if (pointer == 0) reader.Fail();
            var sid = LookupSidsRequest.ReadSid(ref reader);
            if (isEnabled) sids.Add(sid);
        }

        return sids;
    }
}
