using System.Formats.Asn1;
using System.Text;

namespace Gateway.Protocol.Ldap;

public enum LdapChangeKind
{
    Add,
    Delete,
    Replace,
}

/// <summary>Values of one attribute, and what to do with them.</summary>
public sealed record LdapChange(LdapChangeKind Kind, string Attribute, IReadOnlyList<byte[]> Values)
{
    public static LdapChange Of(LdapChangeKind kind, string attribute, params IEnumerable<string> values) =>
        new(kind, attribute, [.. values.Select(Encoding.UTF8.GetBytes)]);
}

/// <param name="Filter">Searches everything below <paramref name="Root"/>. Null reads that entry alone.</param>
public sealed record LdapSearch(string Root, LdapFilter? Filter, params IReadOnlyList<string> Attributes)
{
    public int EntriesMax { get; init; } = 100;

    /// <summary>Asks Active Directory to put <c>&lt;SID=S-1-…&gt;;</c> before names (MS-ADTS 3.1.1.3.4.1.5).</summary>
    public bool WantsSids { get; init; }
}

/// <summary>Encodes the requests of RFC 4511. Each takes the id of its message.</summary>
public static class LdapRequests
{
    private const byte Enumerated = 10;

    /// <summary>One step of the SASL mechanism GSSAPI (RFC 4752).</summary>
    public static byte[] Bind(int id, byte[] token) => Message(id, 0, writer =>
    {
        writer.WriteInteger(3);
        writer.WriteText("");
        using var sasl = writer.PushSequence(LdapFilter.Tag(3));
        writer.WriteText("GSSAPI");
        writer.WriteOctetString(token);
    });

    public static byte[] Search(int id, LdapSearch search) => Message(id, 3, wantsSids: search.WantsSids, content: writer =>
    {
        writer.WriteText(search.Root);

        // scope, derefAliases, sizeLimit, timeLimit, typesOnly
        writer.WriteEncodedValue([Enumerated, 1, (byte)(search.Filter is null ? 0 : 2)]);
        writer.WriteEncodedValue([Enumerated, 1, 0]);
        writer.WriteInteger(search.EntriesMax);
        writer.WriteInteger(0);
        writer.WriteBoolean(false);
        (search.Filter ?? LdapFilter.Any).Write(writer);
        using var list = writer.PushSequence();
        foreach (var attribute in search.Attributes) writer.WriteText(attribute);
    });

    public static byte[] Modify(int id, string entry, IEnumerable<LdapChange> changes) => Message(id, 6, writer =>
    {
        writer.WriteText(entry);
        using var list = writer.PushSequence();
        foreach (var change in changes)
        {
            using var one = writer.PushSequence();
            writer.WriteEnumeratedValue(change.Kind);
            WriteValues(writer, change);
        }
    });

    /// <param name="attributes">Their kinds are ignored.</param>
    public static byte[] Add(int id, string entry, IEnumerable<LdapChange> attributes) => Message(id, 8, writer =>
    {
        writer.WriteText(entry);
        using var list = writer.PushSequence();
        foreach (var attribute in attributes) WriteValues(writer, attribute);
    });

    internal static void WriteText(this AsnWriter writer, string text, Asn1Tag? tag = null) =>
        writer.WriteOctetString(Encoding.UTF8.GetBytes(text), tag);

    private static void WriteValues(AsnWriter writer, LdapChange change)
    {
        using var attribute = writer.PushSequence();
        writer.WriteText(change.Attribute);
        using var set = writer.PushSetOf();
        foreach (var value in change.Values) writer.WriteOctetString(value);
    }

    private static byte[] Message(int id, int operation, Action<AsnWriter> content, bool wantsSids = false)
    {
        var writer = new AsnWriter(AsnEncodingRules.BER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(id);
            using (writer.PushSequence(new Asn1Tag(TagClass.Application, operation))) content(writer);
            if (wantsSids)
            {
                using var controls = writer.PushSequence(LdapFilter.Tag(0));
                using var control = writer.PushSequence();
                writer.WriteText("1.2.840.113556.1.4.529");

                // SEQUENCE { 1 }: as text
                writer.WriteOctetString([0x30, 3, 2, 1, 1]);
            }
        }

        return writer.Encode();
    }
}
