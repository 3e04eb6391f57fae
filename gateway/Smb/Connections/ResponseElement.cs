using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;

namespace Gateway.Smb.Connections;

/// <summary>The state of an answered element that is needed to complete its compound.</summary>
/// <param name="Offset">The offset of its header in the response buffer.</param>
/// <param name="Bytes">Header and body, padding included.</param>
/// <param name="Header">As it will be written.</param>
/// <param name="Charge">The credit charge of the request.</param>
/// <param name="Requested">The credits that it requests.</param>
/// <param name="Signer">Null when the response is not signed.</param>
internal readonly record struct ResponseElement(
    int Offset, int Bytes, Smb2Header Header, int Charge, int Requested, Smb2Signer? Signer);
