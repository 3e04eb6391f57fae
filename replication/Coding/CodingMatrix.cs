using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Gateway.Replication.Coding;

/// <summary>Computes columns as linear combinations of others, byte by byte. Encoding and decoding differ only in the factors.</summary>
/// <remarks>Immutable.</remarks>
internal sealed class CodingMatrix
{
    public const int InputsMax = 12;

    /// <summary>The sums of more outputs would not fit into the 16 registers of AVX2.</summary>
    public const int OutputsMax = 4;

    private readonly byte[][] _rows;
    private readonly VectorLoop? _vectors;

    /// <param name="rows">For each output, the factor of each input. The matrix keeps the arrays.</param>
    /// <param name="kernel">One of <see cref="Kernels"/>; null for the fastest.</param>
    public CodingMatrix(byte[][] rows, CodingKernel? kernel = null)
    {
        if (rows is not [{ Length: > 0 and <= InputsMax }, ..] || rows.Length > OutputsMax || rows.Any(row => row.Length != rows[0].Length))
            throw new ArgumentException($"A matrix has 1 to {OutputsMax} rows with the same 1 to {InputsMax} inputs.", nameof(rows));

        (_rows, _vectors) = (rows, VectorLoop.Create(kernel ?? Kernels[^1], rows));
    }

    /// <summary>Those that this processor supports, from the slowest to the fastest.</summary>
    public static IReadOnlyList<CodingKernel> Kernels { get; } = [.. Enum.GetValues<CodingKernel>().Where(IsSupported)];

    public IReadOnlyList<byte[]> Rows => _rows;

    /// <summary>Overwrites the outputs. Does not allocate.</summary>
    /// <param name="inputs">The same range of each input column.</param>
    /// <param name="outputs">As long as the inputs. They overlap neither those nor each other.</param>
    public void Apply(ReadOnlySpan<ReadOnlyMemory<byte>> inputs, ReadOnlySpan<Memory<byte>> outputs)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(inputs.Length, _rows[0].Length, nameof(inputs));
        ArgumentOutOfRangeException.ThrowIfNotEqual(outputs.Length, _rows.Length, nameof(outputs));
        var length = inputs[0].Length;
        foreach (var input in inputs) ArgumentOutOfRangeException.ThrowIfNotEqual(input.Length, length, nameof(inputs));
        foreach (var output in outputs) ArgumentOutOfRangeException.ThrowIfNotEqual(output.Length, length, nameof(outputs));

        var done = _vectors is null ? 0 : ApplyVectors(_vectors, inputs, outputs);
        for (var row = 0; row < _rows.Length && done < length; row++) ApplyScalars(_rows[row], inputs, done, outputs[row].Span[done..]);
    }

    private static bool IsSupported(CodingKernel kernel) => kernel switch
    {
        CodingKernel.Gfni => Gfni.V512.IsSupported,
        CodingKernel.Avx2 => Avx2.IsSupported,
        CodingKernel.Portable => Vector128.IsHardwareAccelerated,
        _ => true,
    };

    private static unsafe int ApplyVectors(VectorLoop loop, ReadOnlySpan<ReadOnlyMemory<byte>> inputs, ReadOnlySpan<Memory<byte>> outputs)
    {
        var pins = default(Pins);
        var columns = stackalloc byte*[InputsMax + OutputsMax];
        try
        {
            for (var index = 0; index < inputs.Length + outputs.Length; index++)
            {
                pins[index] = index < inputs.Length ? inputs[index].Pin() : outputs[index - inputs.Length].Pin();
                columns[index] = (byte*)pins[index].Pointer;
            }

            return loop.Run(columns, columns + inputs.Length, inputs[0].Length);
        }
        finally
        {
            foreach (ref var pin in pins) pin.Dispose();
        }
    }

    private static void ApplyScalars(byte[] factors, ReadOnlySpan<ReadOnlyMemory<byte>> inputs, int offset, Span<byte> output)
    {
        output.Clear();
        for (var index = 0; index < inputs.Length; index++)
        {
            var input = inputs[index].Span[offset..];
            for (var at = 0; at < output.Length; at++) output[at] ^= GaloisField.Multiply(input[at], factors[index]);
        }
    }

    [InlineArray(InputsMax + OutputsMax)]
    private struct Pins
    {
        private MemoryHandle _first;
    }
}
