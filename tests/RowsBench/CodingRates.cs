using System.Diagnostics;
using System.Runtime.InteropServices;
using Gateway.Replication.Coding;

namespace Gateway.RowsBench;

/// <summary>
/// Erasure coding on one core: each kernel and libisal2 take turns on the same columns, and must give the same bytes. The AVX2 kernel is
/// compared with libisal2's AVX2 code, and the others with its fastest.
/// </summary>
internal static class CodingRates
{
    private const int Alignment = 64;
    private const int Rounds = 15;
    private const long BytesPerRound = 512L << 20;

    /// <returns>False if libisal2 is missing, or computes other bytes.</returns>
    public static bool Run(int columnBytes)
    {
        if (!Isal.IsInstalled)
        {
            Console.Error.WriteLine("libisal2 is not installed: run ./bench peers");
            return false;
        }

        Console.Out.WriteLine($"GB/s of content and ratio to libisal2, columns of {columnBytes >> 10} KiB, medians of {Rounds} rounds");
        Console.Out.WriteLine($"{"",-12}{string.Concat(Kernels.Select(kernel => $"{kernel,16}"))}");
        return Cases().All(one => Compare(one.Name, one.Matrix.Rows, columnBytes));
    }

    private static IEnumerable<CodingKernel> Kernels => CodingMatrix.Kernels.Where(kernel => kernel != CodingKernel.Scalar);

    private static IEnumerable<(string Name, CodingMatrix Matrix)> Cases()
    {
        foreach (var (data, parity) in new[] { (2, 1), (4, 2), (8, 3) })
        {
            var code = new ReedSolomon(data, parity);
            yield return ($"{data}+{parity}", code.Encoder);
            yield return ($"{data}+{parity}, {parity} lost", code.CreateDecoder([.. Enumerable.Range(parity, data)], [.. Enumerable.Range(0, parity)]));
        }
    }

    private static bool Compare(string name, IReadOnlyList<byte[]> rows, int length)
    {
        var (inputs, outputs) = (Allocate(rows[0].Length, length), Allocate(rows.Count, length));
        var (from, to) = (Array.ConvertAll(inputs, AddressOf), Array.ConvertAll(outputs, AddressOf));
        var sources = Array.ConvertAll(inputs, column => (ReadOnlyMemory<byte>)column.AsMemory());
        var targets = Array.ConvertAll(outputs, column => column.AsMemory());
        var (peer, isSame) = (new Isal(rows), true);
        Console.Out.Write($"{name,-12}");
        foreach (var kernel in Kernels)
        {
            var matrix = new CodingMatrix([.. rows], kernel);
            Action own = () => matrix.Apply(sources, targets);
            Action other = kernel == CodingKernel.Avx2 ? () => peer.ApplyAvx2(length, from, to) : () => peer.Apply(length, from, to);
            var agrees = ResultOf(own, outputs).AsSpan().SequenceEqual(ResultOf(other, outputs));
            Console.Out.Write($"{(agrees ? Measure(own, other, (long)length * inputs.Length) : "DIFFERS"),16}");
            isSame &= agrees;
        }

        Console.Out.WriteLine();
        return isSame;
    }

    private static byte[] ResultOf(Action run, ArraySegment<byte>[] outputs)
    {
        foreach (var output in outputs) output.AsSpan().Clear();
        run();
        return [.. outputs.SelectMany(output => output)];
    }

    private static string Measure(Action own, Action other, long bytes)
    {
        var rounds = Enumerable.Range(0, Rounds).Select(_ => (Own: RateOf(own, bytes), Other: RateOf(other, bytes))).ToList();
        return $"{Median(rounds.Select(round => round.Own)):F1} ({Median(rounds.Select(round => round.Own / round.Other)):F2})";

        static double Median(IEnumerable<double> values) => values.Order().ElementAt(Rounds / 2);
    }

    private static double RateOf(Action run, long bytes)
    {
        var (calls, began) = (Math.Max(1, BytesPerRound / bytes), Stopwatch.GetTimestamp());
        for (var call = 0; call < calls; call++) run();
        return calls * bytes / Stopwatch.GetElapsedTime(began).TotalNanoseconds;
    }

    private static ArraySegment<byte>[] Allocate(int count, int length) =>
    [
        .. Enumerable.Range(0, count).Select(seed =>
        {
            var array = GC.AllocateArray<byte>(length + Alignment, pinned: true);
            new Random(seed).NextBytes(array);
            return new ArraySegment<byte>(array, Alignment - (int)(AddressOf(array) % Alignment), length);
        }),
    ];

    private static nint AddressOf(ArraySegment<byte> column) => Marshal.UnsafeAddrOfPinnedArrayElement(column.Array!, column.Offset);
}
