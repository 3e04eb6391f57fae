using System.Numerics;
using Gateway.Replication.Coding;

namespace Gateway.Replication.Tests.Coding;

public sealed class ReedSolomonTests
{
    /// <summary>One step of the widest vectors, and a rest.</summary>
    private const int ColumnBytes = 131;

    [Test]
    public void The_factors_are_a_stored_format() => Assert.That(
        new ReedSolomon(8, 4).Encoder.Rows.Select(row => Convert.ToHexString(row)),
        Is.EqualTo(["0101010101010101", "A646BB7B9CAC99DC", "F5688F52A62C4626", "D28FF5C8B47BBBEB"]));

    [Test]
    public void A_smaller_code_has_a_corner_of_the_same_factors() =>
        Assert.That(new ReedSolomon(4, 2).Encoder.Rows, Is.EqualTo(new ReedSolomon(8, 4).Encoder.Rows.Take(2).Select(row => row[..4])));

    [Test]
    public void Any_k_columns_of_any_code_give_the_others([Range(1, ReedSolomon.ParityColumnsMax)] int parity)
    {
        for (var data = 1; data + parity <= ReedSolomon.ColumnsMax; data++)
        {
            var code = new ReedSolomon(data, parity);
            var content = Columns.Create(data, ColumnBytes, new Random(data));
            byte[][] stripe = [.. content, .. Columns.Apply(code.Encoder, content)];
            var all = Enumerable.Range(0, stripe.Length).ToList();
            foreach (var pattern in Enumerable.Range(0, 1 << stripe.Length).Where(pattern => BitOperations.PopCount((uint)pattern) == parity))
            {
                var lost = all.FindAll(column => (pattern >> column & 1) != 0);
                var present = all.Except(lost).Reverse().ToList();
                var rebuilt = Columns.Apply(code.CreateDecoder(present, lost), [.. present.Select(column => stripe[column])]);

                Assert.That(Columns.Text(rebuilt), Is.EqualTo(Columns.Text(lost.Select(column => stripe[column]))), $"{data}+{parity}, lost {pattern:B}");
            }
        }
    }

    [TestCase(0, 1)]
    [TestCase(2, 0)]
    [TestCase(4, 5)]
    [TestCase(9, 4)]
    [TestCase(int.MaxValue, 1)]
    public void A_code_beyond_the_limits_is_refused(int data, int parity) =>
        Assert.That(() => new ReedSolomon(data, parity), Throws.InstanceOf<ArgumentException>());

    [TestCase(new[] { 0 }, new[] { 1 })]
    [TestCase(new[] { 2, 2 }, new[] { 1 })]
    [TestCase(new[] { 0, 3 }, new[] { 1 })]
    [TestCase(new[] { 0, 2 }, new[] { -1 })]
    [TestCase(new[] { 0, 2 }, new int[0])]
    public void Too_few_or_unknown_columns_are_refused(int[] present, int[] wanted) =>
        Assert.That(() => new ReedSolomon(2, 1).CreateDecoder(present, wanted), Throws.InstanceOf<ArgumentException>());
}
