using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Authentication;

/// <summary>The result of an attempt. User and key are set on success.</summary>
internal readonly record struct LogonResult(NtStatus Status, AuthenticatedUser? User, byte[] SessionKey);
