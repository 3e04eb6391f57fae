using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Gateway.Replication.Coding;

/// <summary>Looks up the products of the low and of the high four bits in two tables of 16 bytes, and adds them.</summary>
internal readonly unsafe struct PortableVectors : IFieldVectors<Vector128<byte>>
{
    public const int TableBytes = 16;

    public static int FactorBytes => 2 * TableBytes;

    public static void Prepare(byte constant, Span<byte> factor)
    {
        for (var half = 0; half < TableBytes; half++)
        {
            factor[half] = GaloisField.Multiply(constant, (byte)half);
            factor[TableBytes + half] = GaloisField.Multiply(constant, (byte)(half << 4));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Multiply(Vector128<byte> vector, byte* factor) =>
        Vector128.ShuffleNative(Vector128.Load(factor), vector & Vector128.Create((byte)0x0F))
        ^ Vector128.ShuffleNative(Vector128.Load(unchecked(factor + TableBytes)), vector >>> 4);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Add(Vector128<byte> left, Vector128<byte> right) => left ^ right;
}
