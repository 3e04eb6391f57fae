using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Gateway.Replication.Coding;

/// <summary>Applies a matrix to the whole vectors of its columns.</summary>
internal abstract unsafe class VectorLoop
{
    /// <summary>Null for <see cref="CodingKernel.Scalar"/>.</summary>
    /// <param name="rows">For each output, the factor of each input.</param>
    public static VectorLoop? Create(CodingKernel kernel, byte[][] rows) => kernel switch
    {
        CodingKernel.Gfni => new Loop<GfniVectors, Vector512<byte>>(rows),
        CodingKernel.Avx2 => new Loop<Avx2Vectors, Vector256<byte>>(rows),
        CodingKernel.Portable => new Loop<PortableVectors, Vector128<byte>>(rows),
        _ => null,
    };

    /// <summary>Returns how many bytes of each output it has written.</summary>
    public abstract int Run(byte** inputs, byte** outputs, int length);

    private sealed class Loop<TField, TVector> : VectorLoop
        where TField : struct, IFieldVectors<TVector>
        where TVector : unmanaged
    {
        /// <summary>In the order of their use: by input, then by output.</summary>
        private readonly byte[] _factors;
        private readonly int _inputs;
        private readonly int _outputs;

        /// <summary>The first output is the XOR of the inputs, as the first parity is.</summary>
        private readonly bool _beginsWithSum;

        public Loop(byte[][] rows)
        {
            (_inputs, _outputs) = (rows[0].Length, rows.Length);
            _beginsWithSum = !rows[0].AsSpan().ContainsAnyExcept((byte)1);
            _factors = new byte[_inputs * _outputs * TField.FactorBytes];
            for (var index = 0; index < _inputs * _outputs; index++)
                TField.Prepare(rows[index % _outputs][index / _outputs], _factors.AsSpan(index * TField.FactorBytes, TField.FactorBytes));
        }

        public override int Run(byte** inputs, byte** outputs, int length)
        {
            var end = length - length % (2 * sizeof(TVector));
            if (_beginsWithSum) Choose<One>(inputs, outputs, end);
            else Choose<Zero>(inputs, outputs, end);
            return end;
        }

        private void Choose<TSums>(byte** inputs, byte** outputs, int end)
            where TSums : struct, ICount
        {
            fixed (byte* factors = _factors)
            {
                if (_outputs == 1) Run<One, TSums>(factors, _inputs, inputs, outputs, end);
                else if (_outputs == 2) Run<Two, TSums>(factors, _inputs, inputs, outputs, end);
                else if (_outputs == 3) Run<Three, TSums>(factors, _inputs, inputs, outputs, end);
                else Run<Four, TSums>(factors, _inputs, inputs, outputs, end);
            }
        }

        // Each input is read once for all outputs, whose sums stay in registers. The numbers of outputs, and of those that need no
        // multiplication, are types, so that the compiler removes the branches. Two vectors at a time share the loads of a factor.
        [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
        private static void Run<TOutputs, TSums>(byte* factors, nint count, byte** inputs, byte** outputs, nint end)
            where TOutputs : struct, ICount
            where TSums : struct, ICount
        {
            unchecked
            {
                for (nint at = 0; at < end; at += 2 * sizeof(TVector))
                {
                    Pair first = default, second = default, third = default, fourth = default;
                    var factor = factors;
                    for (nint input = 0; input < count; input++, factor += TOutputs.Value * TField.FactorBytes)
                    {
                        var read = Pair.Read(inputs[input] + at);
                        first = TSums.Value > 0 ? first.Add(read) : first.AddProduct(read, factor);
                        if (TOutputs.Value > 1) second = second.AddProduct(read, factor + TField.FactorBytes);
                        if (TOutputs.Value > 2) third = third.AddProduct(read, factor + 2 * TField.FactorBytes);
                        if (TOutputs.Value > 3) fourth = fourth.AddProduct(read, factor + 3 * TField.FactorBytes);
                    }

                    first.Write(outputs[0] + at);
                    if (TOutputs.Value > 1) second.Write(outputs[1] + at);
                    if (TOutputs.Value > 2) third.Write(outputs[2] + at);
                    if (TOutputs.Value > 3) fourth.Write(outputs[3] + at);
                }
            }
        }

        private readonly struct Pair(TVector low, TVector high)
        {
            private readonly TVector _low = low;
            private readonly TVector _high = high;

            [MethodImpl(MethodImplOptions.AggressiveInlining)]
            public static Pair Read(byte* from) =>
                new(Unsafe.ReadUnaligned<TVector>(from), Unsafe.ReadUnaligned<TVector>(unchecked(from + sizeof(TVector))));

            [MethodImpl(MethodImplOptions.AggressiveInlining)]
            public Pair Add(Pair other) => new(TField.Add(_low, other._low), TField.Add(_high, other._high));

            [MethodImpl(MethodImplOptions.AggressiveInlining)]
            public Pair AddProduct(Pair other, byte* factor) =>
                new(TField.Add(_low, TField.Multiply(other._low, factor)), TField.Add(_high, TField.Multiply(other._high, factor)));

            [MethodImpl(MethodImplOptions.AggressiveInlining)]
            public void Write(byte* to)
            {
                Unsafe.WriteUnaligned(to, _low);
                Unsafe.WriteUnaligned(unchecked(to + sizeof(TVector)), _high);
            }
        }
    }

    private interface ICount
    {
        static abstract int Value { get; }
    }

    private readonly struct Zero : ICount
    {
        public static int Value => 0;
    }

    private readonly struct One : ICount
    {
        public static int Value => 1;
    }

    private readonly struct Two : ICount
    {
        public static int Value => 2;
    }

    private readonly struct Three : ICount
    {
        public static int Value => 3;
    }

    private readonly struct Four : ICount
    {
        public static int Value => 4;
    }
}
