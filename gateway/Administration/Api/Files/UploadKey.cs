using System.Security.Cryptography;
using System.Text;

namespace Gateway.Administration.Api.Files;

/// <summary>The key under which a volume knows an upload.</summary>
internal static class UploadKey
{
    /// <summary>For an upload that nobody can continue.</summary>
    public static UInt128 Random() => BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16));

    /// <summary>Only the same caller finds the upload again, and only for the same destination.</summary>
    public static UInt128 Of(ApiCall call, FilePlace place, long size)
    {
        // The id is the only text that may contain the separator, so it comes last.
        var head = Encoding.UTF8.GetBytes($"{call.Identity.Origin.User}\0{size}\0{place.Directory.Inode.Number}\0");
        return BitConverter.ToUInt128(SHA256.HashData([.. head, .. place.Name.Span, 0, .. Encoding.UTF8.GetBytes(call["upload"])]));
    }
}
