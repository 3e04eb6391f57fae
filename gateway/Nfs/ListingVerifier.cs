namespace Gateway.Nfs;

/// <summary>The cookie verifier of a listing, which says before which cookie it ends (ADR 58).</summary>
internal static class ListingVerifier
{
    /// <summary>
    /// That of a listing without an end. Cookies stay valid for ever, so zero is accepted too: clients send it with a cookie that they have
    /// kept.
    /// </summary>
    private const ulong Open = 1;

    /// <summary>Any other verifier has this bit, and below it the end.</summary>
    private const ulong HasEnd = 1UL << 56;

    public static ulong Of(ulong end) => end < HasEnd ? HasEnd + end : Open;

    public static bool IsKnown(ulong cookie, ulong verifier) => cookie == 0 || verifier is 0 or Open || EndOf(verifier) != 0;

    /// <summary>A cookie beyond the end is not from the listing of this verifier.</summary>
    public static ulong ChooseEnd(ulong cookie, ulong verifier, ulong proposed) =>
        cookie != 0 && cookie < EndOf(verifier) ? EndOf(verifier) : proposed;

    private static ulong EndOf(ulong verifier) => verifier is > HasEnd and < 2 * HasEnd ? verifier - HasEnd : 0;
}
