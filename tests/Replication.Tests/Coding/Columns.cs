using Gateway.Replication.Coding;

namespace Gateway.Replication.Tests.Coding;

internal static class Columns
{
    public static byte[][] Create(int count, int length, Random random)
    {
        byte[][] columns = [.. Enumerable.Range(0, count).Select(_ => new byte[length])];
        foreach (var column in columns) random.NextBytes(column);
        return columns;
    }

    public static byte[][] Apply(CodingMatrix matrix, byte[][] inputs)
    {
        var outputs = Create(matrix.Rows.Count, inputs[0].Length, new Random(0));
        matrix.Apply([.. inputs], [.. outputs]);
        return outputs;
    }

    public static string Text(IEnumerable<byte[]> columns) => string.Join(' ', columns.Select(column => Convert.ToHexString(column)));
}
