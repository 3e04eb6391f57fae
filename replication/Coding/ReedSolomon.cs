namespace Gateway.Replication.Coding;

/// <summary>
/// A systematic Reed–Solomon code (ADR 41). A stripe has k data columns, numbered from 0, and then m parity columns. Any k of them
/// determine the others.
/// </summary>
/// <remarks>Immutable.</remarks>
internal sealed class ReedSolomon
{
    public const int ColumnsMax = 12;
    public const int ParityColumnsMax = CodingMatrix.OutputsMax;

    public ReedSolomon(int dataColumns, int parityColumns)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(dataColumns, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(parityColumns, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(parityColumns, ParityColumnsMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(dataColumns, ColumnsMax - parityColumns);
        (DataColumns, ParityColumns) = (dataColumns, parityColumns);
        Encoder = new CodingMatrix([.. Enumerable.Range(dataColumns, parityColumns).Select(RowOf)]);
    }

    public int DataColumns { get; }

    public int ParityColumns { get; }

    /// <summary>Computes the parity columns from the data columns.</summary>
    public CodingMatrix Encoder { get; }

    /// <summary>Returns the matrix that computes columns of either kind from others. Keep it for all pieces of a stripe.</summary>
    /// <param name="present">The numbers of k different columns, in the order of the matrix's inputs.</param>
    /// <param name="wanted">The numbers of its outputs: one to <see cref="ParityColumnsMax"/>.</param>
    public CodingMatrix CreateDecoder(IReadOnlyList<int> present, IReadOnlyList<int> wanted)
    {
        if (present.Count != DataColumns || present.Distinct().Count() != DataColumns)
            throw new ArgumentException($"{DataColumns} different columns are needed.", nameof(present));

        var toData = FieldMatrix.Invert([.. present.Select(RowOf)]);
        return new CodingMatrix([.. wanted.Select(column => FieldMatrix.Multiply(RowOf(column), toData))]);
    }

    // The factors by which the data columns enter a column. For parity they are a Cauchy matrix, 1 / (x + y), every square part of which
    // can be inverted. Multiplying by y keeps that property, and makes the first parity the XOR of the data.
    private byte[] RowOf(int column)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(column);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(column, DataColumns + ParityColumns);
        if (column < DataColumns) return FieldMatrix.UnitRow(column, DataColumns);

        var x = column - DataColumns;
        return [.. Enumerable.Range(ParityColumnsMax, DataColumns)
            .Select(y => GaloisField.Multiply((byte)y, GaloisField.Invert((byte)(x ^ y))))];
    }
}
