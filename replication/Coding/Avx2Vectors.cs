using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Gateway.Replication.Coding;

/// <summary>The lookups of <see cref="PortableVectors"/>, in both halves of a vector of 256 bits.</summary>
internal readonly unsafe struct Avx2Vectors : IFieldVectors<Vector256<byte>>
{
    public static int FactorBytes => 2 * PortableVectors.TableBytes;

    public static void Prepare(byte constant, Span<byte> factor) => PortableVectors.Prepare(constant, factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> Multiply(Vector256<byte> vector, byte* factor) =>
        Avx2.Shuffle(Avx2.BroadcastVector128ToVector256(factor), vector & Vector256.Create((byte)0x0F))
        ^ Avx2.Shuffle(Avx2.BroadcastVector128ToVector256(unchecked(factor + PortableVectors.TableBytes)), vector >>> 4);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> Add(Vector256<byte> left, Vector256<byte> right) => left ^ right;
}
