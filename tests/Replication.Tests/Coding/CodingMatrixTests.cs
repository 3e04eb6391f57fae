using Gateway.Replication.Coding;

namespace Gateway.Replication.Tests.Coding;

/// <summary>Runs once for each kernel that this processor has.</summary>
[TestFixtureSource(nameof(Kernels))]
[Category("Slow")]
public sealed class CodingMatrixTests(string name)
{
    private static readonly string[] Kernels = [.. CodingMatrix.Kernels.Select(kernel => $"{kernel}")];

    private readonly CodingKernel _kernel = Enum.Parse<CodingKernel>(name);

    [Test]
    public void Every_product_is_right()
    {
        byte[] values = [.. Enumerable.Range(0, 256).Select(value => (byte)value)];
        foreach (var factor in values)
        {
            var products = Columns.Apply(new CodingMatrix([[factor]], _kernel), [values])[0];
            Assert.That(products, Is.EqualTo(Array.ConvertAll(values, value => Multiply(value, factor))));
        }
    }

    [Test]
    public void Every_shape_and_length_gives_the_sums_of_the_products([Range(1, CodingMatrix.OutputsMax)] int outputs)
    {
        var random = new Random(outputs);
        for (var length = 0; length < 400; length++)
        {
            var inputs = Columns.Create(1 + length % CodingMatrix.InputsMax, length, random);
            var rows = Columns.Create(outputs, inputs.Length, random);
            if (length % 5 == 0) Array.Fill(rows[0], (byte)1);
            var expected = rows.Select(row => Enumerable.Range(0, length)
                .Select(at => (byte)row.Zip(inputs, (factor, input) => Multiply(input[at], factor)).Aggregate(0, (sum, product) => sum ^ product)).ToArray());

            Assert.That(Columns.Text(Columns.Apply(new CodingMatrix(rows, _kernel), inputs)), Is.EqualTo(Columns.Text(expected)), $"{length} bytes");
        }
    }

    [Test]
    public void Unaligned_pieces_are_written_exactly_and_without_an_allocation()
    {
        var matrix = new CodingMatrix([[1]], _kernel);
        var (input, output) = (Columns.Create(1, 1000, new Random(1))[0], new byte[1000]);
        matrix.Apply([input.AsMemory(3, 513)], [output.AsMemory(7, 513)]);

        var before = GC.GetAllocatedBytesForCurrentThread();
        matrix.Apply([input.AsMemory(3, 513)], [output.AsMemory(7, 513)]);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.That(allocated, Is.Zero);
        Assert.That(output, Is.EqualTo((byte[])[.. new byte[7], .. input.AsSpan(3, 513), .. new byte[480]]));
    }

    [TestCase(new[] { 128, 127 }, new[] { 128 })]
    [TestCase(new[] { 128, 128 }, new[] { 127 })]
    [TestCase(new[] { 128 }, new[] { 128 })]
    [TestCase(new[] { 128, 128 }, new[] { 128, 128 })]
    public void Columns_of_another_number_or_length_are_refused(int[] inputs, int[] outputs) => Assert.That(
        () => new CodingMatrix([[1, 2]], _kernel).Apply([.. inputs.Select(length => new byte[length])], [.. outputs.Select(length => new byte[length])]),
        Throws.InstanceOf<ArgumentException>());

    // By shifts, and so independent of the tables of the code under test.
    private static byte Multiply(int value, int factor)
    {
        var product = 0;
        for (; factor != 0; factor >>= 1, value = value < 0x80 ? value << 1 : value << 1 ^ 0x11D)
        {
            if ((factor & 1) != 0) product ^= value;
        }

        return (byte)product;
    }
}
