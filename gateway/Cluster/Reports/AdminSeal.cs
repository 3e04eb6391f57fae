using System.Security.Cryptography;
using System.Text;
using Gateway.Replication.Links;

namespace Gateway.Cluster.Reports;

/// <summary>Seals stored settings and records, so that only a holder of the cluster's secret can read or make them.</summary>
/// <remarks>A message is a nonce, the text encrypted by AES-256-GCM, and the tag. Any thread.</remarks>
internal sealed class AdminSeal(ClusterSecret secret)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly byte[] _key = secret.DeriveKey("nasgate administration");

    /// <param name="context">What the text belongs to. It opens only with the same.</param>
    public byte[] Seal(ReadOnlySpan<byte> text, ReadOnlySpan<byte> context)
    {
        var message = new byte[NonceBytes + text.Length + TagBytes];
        RandomNumberGenerator.Fill(message.AsSpan(0, NonceBytes));
        using var gcm = new AesGcm(_key, TagBytes);
        gcm.Encrypt(
            message.AsSpan(0, NonceBytes), text, message.AsSpan(NonceBytes, text.Length), message.AsSpan(^TagBytes..), context);
        return message;
    }

    public bool TryOpen(ReadOnlySpan<byte> message, ReadOnlySpan<byte> context, out byte[] text)
    {
        text = [];
        if (message.Length < NonceBytes + TagBytes) return false;

        var opened = new byte[message.Length - NonceBytes - TagBytes];
        using var gcm = new AesGcm(_key, TagBytes);
        try
        {
            gcm.Decrypt(message[..NonceBytes], message[NonceBytes..^TagBytes], message[^TagBytes..], opened, context);
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }

        text = opened;
        return true;
    }

    /// <summary>Seals a secret setting, so that a copy of the control plane does not reveal it.</summary>
    public string SealSetting(string text) => Convert.ToBase64String(Seal(Encoding.UTF8.GetBytes(text), "setting"u8));

    /// <exception cref="FormatException">The text was not sealed by this cluster.</exception>
    public string OpenSetting(string stored) => TryOpen(Convert.FromBase64String(stored), "setting"u8, out var text)
        ? Encoding.UTF8.GetString(text)
        : throw new FormatException("The setting was sealed with another secret.");
}
