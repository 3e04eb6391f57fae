using Gateway.FileSystem;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Apple;

/// <summary>macOS composes every name that it sends, also one that it was shown decomposed (ADR 10).</summary>
internal static class AppleNames
{
    /// <summary>How the names from a session are found.</summary>
    public static NameMatch MatchOf(SmbSession? session) =>
        session is { IsApple: true } ? NameMatch.IgnoreCaseAndForm : NameMatch.IgnoreCase;
}
