using System.Formats.Asn1;
using System.Text;

namespace Gateway.Protocol.Ldap;

/// <summary>A search filter (RFC 4511 4.5.1). It has no text form, so no character of a value has a special meaning.</summary>
public sealed class LdapFilter
{
    private LdapFilter(Action<AsnWriter> write) => Write = write;

    public static LdapFilter Any { get; } = new(writer => writer.WriteOctetString("objectClass"u8, Tag(7)));

    internal Action<AsnWriter> Write { get; }

    public static LdapFilter Or(IEnumerable<LdapFilter> filters) => Constructed(1, writer =>
    {
        foreach (var filter in filters) filter.Write(writer);
    });

    public static LdapFilter Equal(string attribute, string value) => Equal(attribute, Encoding.UTF8.GetBytes(value));

    public static LdapFilter Equal(string attribute, byte[] value) => Constructed(3, writer =>
    {
        writer.WriteText(attribute);
        writer.WriteOctetString(value);
    });

    public static LdapFilter Begins(string attribute, string beginning) => beginning.Length == 0
        ? new(writer => writer.WriteText(attribute, Tag(7)))
        : Constructed(4, writer =>
        {
            writer.WriteText(attribute);
            using (writer.PushSequence()) writer.WriteText(beginning, Tag(0));
        });

    internal static Asn1Tag Tag(int number) => new(TagClass.ContextSpecific, number);

    private static LdapFilter Constructed(int tag, Action<AsnWriter> content) => new(writer =>
    {
        using (writer.PushSequence(Tag(tag))) content(writer);
    });
}
