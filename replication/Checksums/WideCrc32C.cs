using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Gateway.Replication.Checksums;

/// <summary>Folds CRC-32C in vectors of 512 bits. Where the processor has them, that is at least twice as fast.</summary>
internal static class WideCrc32C
{
    /// <summary>Four vectors are folded side by side, because a multiplication takes several cycles.</summary>
    public const int StepBytes = 4 * VectorBytes;

    private const int VectorBytes = 64;
    private const uint Polynomial = 0x82F63B78;

    private static readonly Vector512<ulong> OverStep = FactorsFor(StepBytes);
    private static readonly Vector512<ulong> OverVector = FactorsFor(VectorBytes);

    public static bool IsSupported => Pclmulqdq.V512.IsSupported;

    /// <summary>Advances the register over all whole steps, of which there must be one, and leaves the rest.</summary>
    public static uint Append(uint register, ref ReadOnlySpan<byte> data)
    {
        var vectors = MemoryMarshal.Cast<byte, Vector512<ulong>>(data[..(data.Length - data.Length % StepBytes)]);
        data = data[(vectors.Length * VectorBytes)..];
        var (a, b, c, d) = (vectors[0] ^ Vector512.CreateScalar((ulong)register), vectors[1], vectors[2], vectors[3]);
        var factors = OverStep;
        for (vectors = vectors[4..]; vectors.Length >= 4; vectors = vectors[4..])
        {
            a = Fold(a, factors) ^ vectors[0];
            b = Fold(b, factors) ^ vectors[1];
            c = Fold(c, factors) ^ vectors[2];
            d = Fold(d, factors) ^ vectors[3];
        }

        var last = Fold(Fold(Fold(a, OverVector) ^ b, OverVector) ^ c, OverVector) ^ d;
        register = 0;
        for (var at = 0; at < Vector512<ulong>.Count; at++) register = BitOperations.Crc32C(register, last[at]);
        return register;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector512<ulong> Fold(Vector512<ulong> vector, Vector512<ulong> factors) =>
        Pclmulqdq.V512.CarrylessMultiply(vector, factors, 0x00) ^ Pclmulqdq.V512.CarrylessMultiply(vector, factors, 0x11);

    // They move the two halves of each 128 bits so many bytes on.
    private static Vector512<ulong> FactorsFor(int bytes) =>
        Vector512.Create(Vector128.Create(PowerOfX(8 * bytes + 31), PowerOfX(8 * bytes - 33)));

    // Modulo the polynomial, bit-reflected.
    private static ulong PowerOfX(int exponent)
    {
        var power = 1u << 31;
        for (var i = 0; i < exponent; i++) power = power >> 1 ^ (power & 1) * Polynomial;
        return power;
    }
}
