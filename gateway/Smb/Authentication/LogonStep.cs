using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Authentication;

/// <summary>The server's response to one token of a client.</summary>
/// <param name="Status">Success, MoreProcessingRequired, or the error.</param>
/// <param name="Token">The token for the client; empty on failure.</param>
/// <param name="User">With success.</param>
/// <param name="SessionKey">16 or 32 bytes, on success.</param>
internal readonly record struct LogonStep(NtStatus Status, byte[] Token, AuthenticatedUser? User, byte[] SessionKey)
{
    public static LogonStep More(byte[] token) => new(NtStatus.MoreProcessingRequired, token, null, []);

    public static LogonStep Failed(NtStatus status) => new(status, [], null, []);
}
