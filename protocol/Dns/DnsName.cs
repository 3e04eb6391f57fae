using System.Text;

namespace Gateway.Protocol.Dns;

/// <summary>A domain name. Only the case of ASCII letters is ignored in comparisons (RFC 6762 §16).</summary>
public sealed class DnsName : IEquatable<DnsName>
{
    public const int LabelBytesMax = 63;

    /// <summary>With all length bytes, and the zero at the end.</summary>
    public const int BytesMax = 255;

    private readonly byte[] _wire;

    internal DnsName(byte[] wire) => _wire = wire;

    /// <summary>Each label after its length, and a zero. Without compression.</summary>
    public ReadOnlySpan<byte> Wire => _wire;

    /// <param name="labels">Any text. A dot is part of its label (RFC 6763 §4.3).</param>
    /// <exception cref="ArgumentException">A label is empty or too long, or the name is too long.</exception>
    public static DnsName Of(params ReadOnlySpan<string> labels)
    {
        List<byte> wire = [];
        foreach (var label in labels)
        {
            var bytes = Encoding.UTF8.GetBytes(label);
            if (bytes.Length is 0 or > LabelBytesMax) throw new ArgumentException($"A label has {bytes.Length} bytes.", nameof(labels));

            wire.Add((byte)bytes.Length);
            wire.AddRange(bytes);
        }

        return wire.Count < BytesMax ? new DnsName([.. wire, 0]) : throw new ArgumentException("The name is too long.", nameof(labels));
    }

    public bool Equals(DnsName? other)
    {
        if (other is null || other._wire.Length != _wire.Length) return false;

        for (var at = 0; at < _wire.Length; at++)
        {
            if (Fold(_wire[at]) != Fold(other._wire[at])) return false;
        }

        return true;
    }

    public override bool Equals(object? obj) => Equals(obj as DnsName);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        foreach (var value in _wire) hash.Add(Fold(value));
        return hash.ToHashCode();
    }

    public override string ToString()
    {
        List<string> labels = [];
        for (var at = 0; _wire[at] != 0; at += 1 + _wire[at]) labels.Add(Encoding.UTF8.GetString(_wire, at + 1, _wire[at]));
        return string.Join('.', labels);
    }

    // A length is never taken for a letter: it is at most 63.
    private static int Fold(byte value) => char.IsAsciiLetterUpper((char)value) ? value | 0x20 : value;
}
