using System.Runtime.InteropServices;

namespace Gateway.RowsBench;

/// <summary>The erasure code of Intel's ISA-L (Debian's libisal2), as a peer. It uses the same field, and takes any factors.</summary>
internal sealed partial class Isal
{
    private const string Library = "libisal.so.2";
    private const int TableBytes = 32;

    private readonly byte[] _tables;

    public Isal(IReadOnlyList<byte[]> rows)
    {
        _tables = new byte[rows.Count * rows[0].Length * TableBytes];
        InitTables(rows[0].Length, rows.Count, [.. rows.SelectMany(row => row)], _tables);
    }

    public static bool IsInstalled => NativeLibrary.TryLoad(Library, out _);

    /// <param name="inputs">The addresses of pinned columns; so are the outputs.</param>
    public void Apply(int length, nint[] inputs, nint[] outputs) => Encode(length, inputs.Length, outputs.Length, _tables, inputs, outputs);

    /// <summary>As on a processor without AVX-512.</summary>
    public void ApplyAvx2(int length, nint[] inputs, nint[] outputs) =>
        EncodeAvx2(length, inputs.Length, outputs.Length, _tables, inputs, outputs);

    [LibraryImport(Library, EntryPoint = "ec_encode_data_avx2")]
    private static partial void EncodeAvx2(
        int length, int inputs, int outputs, ReadOnlySpan<byte> tables, ReadOnlySpan<nint> from, ReadOnlySpan<nint> to);

    [LibraryImport(Library, EntryPoint = "ec_init_tables")]
    private static partial void InitTables(int inputs, int outputs, ReadOnlySpan<byte> factors, Span<byte> tables);

    [LibraryImport(Library, EntryPoint = "ec_encode_data")]
    private static partial void Encode(
        int length, int inputs, int outputs, ReadOnlySpan<byte> tables, ReadOnlySpan<nint> from, ReadOnlySpan<nint> to);
}
