namespace Gateway.Protocol.Ntlm;

/// <summary>
/// A user's name in upper case, as NTOWFv2 hashes it (MS-NLMP 3.3.2). Clients have different tables: all agree on the letters of western
/// and central Europe, modern Greek and Russian, but not on later additions to Unicode.
/// </summary>
public static class NtlmUpperCase
{
    private const char LatinEnd = '\u0200';

    /// <summary>
    /// The forms that clients may have hashed, one or two: by Unicode's simple mappings, and by those only that the Linux kernel has
    /// (fs/smb/client/cifs_uniupr.h). The latter is also what Windows computes for scripts whose capitals it does not know, such as
    /// Georgian.
    /// </summary>
    public static IReadOnlyList<string> Forms(string user)
    {
        var full = user.ToUpperInvariant();
        var old = string.Create(user.Length, user, static (units, text) =>
        {
            for (var i = 0; i < units.Length; i++) units[i] = ToOldUpper(text[i]);
        });
        return full == old ? [full] : [full, old];
    }

    private static char ToOldUpper(char unit)
    {
        var upper = char.ToUpperInvariant(unit);
        var isKnown = unit switch
        {
            < LatinEnd => upper < LatinEnd,
            _ => unit is >= '\u03AC' and <= '\u03CE' or >= '\u0430' and <= '\u045F' or >= '\u0490' and <= '\u04CC'
                or >= '\u1E00' and <= '\u1FFC' or >= '\uFF41' and <= '\uFF5A',
        };
        return isKnown ? upper : unit;
    }
}
