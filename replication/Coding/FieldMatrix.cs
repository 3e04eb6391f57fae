namespace Gateway.Replication.Coding;

/// <summary>Small matrices over <see cref="GaloisField"/>, as arrays of rows.</summary>
internal static class FieldMatrix
{
    public static byte[] UnitRow(int position, int length)
    {
        var row = new byte[length];
        row[position] = 1;
        return row;
    }

    public static byte[] Multiply(byte[] row, byte[][] matrix)
    {
        var product = new byte[matrix[0].Length];
        for (var index = 0; index < row.Length; index++) AddMultiple(product, matrix[index], row[index]);
        return product;
    }

    /// <summary>Gauss–Jordan elimination. The argument does not change.</summary>
    /// <exception cref="ArgumentException">The matrix is singular.</exception>
    public static byte[][] Invert(byte[][] matrix)
    {
        var size = matrix.Length;
        byte[][] rows = [.. matrix.Select((row, index) => (byte[])[.. row, .. UnitRow(index, size)])];
        for (var column = 0; column < size; column++)
        {
            var found = Array.FindIndex(rows, column, row => row[column] != 0);
            if (found < 0) throw new ArgumentException("The matrix is singular.", nameof(matrix));

            var pivot = new byte[2 * size];
            AddMultiple(pivot, rows[found], GaloisField.Invert(rows[found][column]));
            rows[found] = rows[column];
            rows[column] = pivot;
            foreach (var row in rows.Where(row => row != pivot)) AddMultiple(row, pivot, row[column]);
        }

        return [.. rows.Select(row => row[size..])];
    }

    private static void AddMultiple(byte[] sum, byte[] row, byte factor)
    {
        for (var index = 0; index < sum.Length; index++) sum[index] ^= GaloisField.Multiply(row[index], factor);
    }
}
