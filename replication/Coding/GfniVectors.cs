using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Gateway.Replication.Coding;

/// <summary>Multiplies with a matrix of 8 × 8 bits. GFNI's own multiplication has another polynomial.</summary>
internal readonly unsafe struct GfniVectors : IFieldVectors<Vector512<byte>>
{
    public static int FactorBytes => 8;

    // The instruction takes the row for bit 0 of the result from the last byte.
    public static void Prepare(byte constant, Span<byte> factor)
    {
        factor.Clear();
        for (var from = 0; from < 8; from++)
        {
            var product = GaloisField.Multiply(constant, (byte)(1 << from));
            for (var to = 0; to < 8; to++) factor[7 - to] |= (byte)((product >> to & 1) << from);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<byte> Multiply(Vector512<byte> vector, byte* factor) =>
        Gfni.V512.GaloisFieldAffineTransform(vector, Vector512.Create(*(ulong*)factor).AsByte(), 0);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<byte> Add(Vector512<byte> left, Vector512<byte> right) => left ^ right;
}
