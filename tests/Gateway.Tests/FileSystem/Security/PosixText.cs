using Gateway.FileSystem.Security;

namespace Gateway.Tests.FileSystem.Security;

/// <summary>POSIX ACLs as text, in the short form of <see cref="PosixAcl.ToString"/>.</summary>
internal static class PosixText
{
    public static PosixAcl Parse(string text)
    {
        Assert.That(TryParse(text, out var list), text);
        return list;
    }

    public static bool TryParse(string text, out PosixAcl list) =>
        PosixAcl.TryMake(text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(ParseEntry), out list);

    private static PosixEntry ParseEntry(string text)
    {
        var parts = text.Split(':');
        var tag = (parts[0], parts[1].Length > 0) switch
        {
            ("u", false) => PosixTag.Owner,
            ("u", true) => PosixTag.User,
            ("g", false) => PosixTag.OwningGroup,
            ("g", true) => PosixTag.Group,
            ("m", _) => PosixTag.Mask,
            _ => PosixTag.Others,
        };
        var bits = (parts[2].Contains('r') ? 4u : 0) | (parts[2].Contains('w') ? 2u : 0) | (parts[2].Contains('x') ? 1u : 0);
        return new PosixEntry(tag, bits, parts[1].Length > 0 ? uint.Parse(parts[1]) : 0);
    }
}
