namespace Gateway.Protocol.Smb2.Cryptography;

/// <summary>Signing algorithms by the ids of SMB2_SIGNING_CAPABILITIES (MS-SMB2 2.2.3.1.7).</summary>
public enum Smb2SigningAlgorithm : ushort
{
    /// <summary>The only algorithm of dialects 2.0.2 and 2.1.</summary>
    HmacSha256 = 0,

    /// <summary>The default of SMB 3.</summary>
    AesCmac = 1,

    /// <summary>Clients offer it, but it is never chosen.</summary>
    AesGmac = 2,
}
