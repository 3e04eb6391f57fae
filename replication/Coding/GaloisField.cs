namespace Gateway.Replication.Coding;

/// <summary>Arithmetic in GF(2⁸) with the polynomial x⁸ + x⁴ + x³ + x² + 1. Addition is XOR.</summary>
internal static class GaloisField
{
    private const int Polynomial = 0x11D;
    private const int Order = 255;

    /// <summary>Two periods, so that a sum of logarithms needs no remainder.</summary>
    private static readonly byte[] Powers = new byte[2 * Order];
    private static readonly byte[] Logarithms = FillTables();

    public static byte Multiply(byte left, byte right) => left == 0 || right == 0 ? (byte)0 : Powers[Logarithms[left] + Logarithms[right]];

    public static byte Invert(byte value) => value == 0 ? throw new DivideByZeroException() : Powers[Order - Logarithms[value]];

    private static byte[] FillTables()
    {
        var logarithms = new byte[Order + 1];
        for (int exponent = 0, power = 1; exponent < Order; exponent++)
        {
            Powers[exponent] = Powers[exponent + Order] = (byte)power;
            logarithms[power] = (byte)exponent;
            power = power << 1 ^ (power >> 7) * Polynomial;
        }

        return logarithms;
    }
}
