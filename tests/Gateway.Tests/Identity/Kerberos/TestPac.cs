using System.Text;
using Gateway.Protocol.Kerberos;

namespace Gateway.Tests.Identity.Kerberos;

/// <summary>Writes a PAC as a domain controller does (MS-PAC).</summary>
internal static class TestPac
{
    /// <summary>The offset of GroupCount in the logon information.</summary>
    public const int GroupCountAt = 128;

    public static byte[] Encode(PacLogon logon)
    {
        var (letters, resources) = (logon.Account.Length, logon.ResourceDomainSid.ToArray());
        byte[] body =
        [
            .. Words(1), .. new byte[48], .. Words(letters * 0x20002, 1), .. new byte[44],
            .. Words(logon.UserRid, logon.PrimaryGroupRid, logon.GroupRids.Count, 1, 0x220), .. new byte[32], .. Words(1), .. new byte[40],
            .. Words(logon.ExtraSids.Count, 1, resources.Length, logon.ResourceRids.Count, 1),
            .. Words(letters, 0, letters), .. Padded(Encoding.Unicode.GetBytes(logon.Account), 4),
            .. Entries(logon.GroupRids), .. Sid(logon.DomainSid.ToArray()),
            .. Entries([.. logon.ExtraSids.Select(_ => 1u)]), .. logon.ExtraSids.SelectMany(Sid), .. Sid(resources), .. Entries(logon.ResourceRids),
        ];
        return [.. Words(0x81001, 0xCCCCCCCC, body.Length, 0), .. body];

        static byte[] Entries(IReadOnlyList<uint> values) => [.. Words(values.Count), .. values.SelectMany(value => Words(value, 7))];
        static byte[] Sid(byte[] sid) => sid.Length == 0 ? [] : [.. Words(sid[1]), .. sid];
    }

    /// <summary>The whole PAC. A server cannot check the KDC's signature, so that stays zero.</summary>
    public static byte[] Sign(byte[] logon, string client, DateTimeOffset start, byte[] key)
    {
        byte[] name = [.. BitConverter.GetBytes(start.ToFileTime()), (byte)(2 * client.Length), 0, .. Encoding.Unicode.GetBytes(client)];
        var (table, content) = (Words(4, 0).ToList(), new List<byte>());
        foreach (var (type, buffer) in new[] { (1, logon), (10, name), (7, Words(16, 0, 0, 0)), (6, Words(16, 0, 0, 0)) })
        {
            table.AddRange(Words(type, buffer.Length, 72 + content.Count, 0));
            content.AddRange(Padded(buffer, 8));
        }

        byte[] pac = [.. table, .. content];
        return [.. pac[..^12], .. TestCipher.SignPac(key, pac)];
    }

    private static byte[] Words(params long[] values) => [.. values.SelectMany(value => BitConverter.GetBytes((uint)value))];

    private static byte[] Padded(byte[] bytes, int unit) => [.. bytes, .. new byte[-bytes.Length & (unit - 1)]];
}
