using System.Text;
using Gateway.Assertions;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Tests.Rows.Pages;

/// <summary>Flips the bits that no checksum covers. Each read must give the right answer, or report damage.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class PageDamageTests : IDisposable
{
    private const int RowsCount = 90;
    private const int HeadBytes = 16;
    private const int SlotsEndAt = 12;

    private static readonly LmdbOptions Options = new() { MapBytes = 32 << 20 };

    // Long keys make a tree of three levels. Nodes of 512 bytes make a flipped slot point at another node.
    private static readonly byte[][] Keys = [.. Enumerable.Range(0, RowsCount).Select(row => Encoding.ASCII.GetBytes($"K{row:d3}".PadRight(492)))];

    // In memory, because each case flushes.
    private readonly string _directory = Directory.CreateDirectory($"/dev/shm/rows-{Path.GetRandomFileName()}").FullName;

    private string FilePath => Path.Join(_directory, "data.mdb");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void A_page_that_counts_fewer_rows_hides_none()
    {
        using var rows = OpenFilled();
        var (file, expected) = (File.ReadAllBytes(FilePath), Ask(rows));
        var leaves = PagesOf(file).Where(page => file[page + 10] == 2 && file[page + SlotsEndAt] > HeadBytes + 2 && (file[page + SlotsEndAt] & 2) != 0);
        FlipEach(FilePath, leaves.Select(page => 8 * (page + SlotsEndAt) + 1), () => Compare(Ask(rows), expected));
    }

    [Test]
    public void No_bit_in_an_open_file_changes_an_answer([Values] bool isRun)
    {
        using var rows = OpenFilled();
        var (path, expected) = (PathOf(isRun), Ask(rows));
        FlipEach(path, Sample(StructureOf(File.ReadAllBytes(path)), oneIn: 8), () => Compare(Ask(rows), expected));
    }

    [Test]
    public void No_bit_in_a_closed_file_changes_an_answer_and_no_flush_covers_it_up([Values] bool isRun)
    {
        List<long?> before, after;
        using (var rows = OpenFilled()) before = Ask(rows);
        var (path, files) = (PathOf(isRun), Directory.GetFiles(_directory, "*", SearchOption.AllDirectories).ToDictionary(one => one, File.ReadAllBytes));
        using (var rows = LmdbRowStore.Open(_directory, Options)) after = TryChange(rows) ? Ask(rows) : [];
        Restore();
        FlipEach(path, Sample(StructureOf(files[path]), oneIn: 64), () =>
        {
            using var rows = LmdbRowStore.Open(_directory, Options);

            // The rows of an earlier entry are right too.
            return rows.Applied.Index < 4 ? Outcome.Found : TryChange(rows) ? Compare(Ask(rows), after) : Compare(Ask(rows), rows.Applied.Index > 4 ? after : before);
        }, Restore);

        void Restore()
        {
            Directory.Delete(_directory, recursive: true);
            Directory.CreateDirectory(Path.Join(_directory, "runs"));
            foreach (var (one, bytes) in files) File.WriteAllBytes(one, bytes);
        }
    }

    private static Moment MomentOf(uint entry) => new(100 + entry, entry, 0, entry < 3 ? 1u : 2u);

    private static IEnumerable<int> PagesOf(byte[] file) => Enumerable.Range(0, file.Length / Environment.SystemPageSize).Select(page => page * Environment.SystemPageSize);

    // NASGATE_ALL_BITS=1 tries them all.
    private static IEnumerable<int> Sample(IEnumerable<int> bytes, int oneIn)
    {
        var (random, takesAll) = (new Random(1), Environment.GetEnvironmentVariable("NASGATE_ALL_BITS") == "1");
        return bytes.SelectMany(at => Enumerable.Range(8 * at, 8)).Where(_ => takesAll || random.Next(oneIn) == 0);
    }

    private static IEnumerable<int> StructureOf(byte[] file) => PagesOf(file).SelectMany(page =>
    {
        var (kind, slotsEnd) = (file[page + 10], BitConverter.ToUInt16(file, page + SlotsEndAt));
        if (kind is not (1 or 2) || BitConverter.ToInt64(file, page) != page / Environment.SystemPageSize) return Enumerable.Range(page, kind == 8 ? 152 : HeadBytes);
        var nodes = Enumerable.Range(0, (slotsEnd - HeadBytes) / 2).Select(slot => page + BitConverter.ToUInt16(file, page + HeadBytes + 2 * slot));
        return Enumerable.Range(page, slotsEnd).Concat(nodes.SelectMany(node => StructureOf(file, node, isLeaf: kind == 2)));
    });

    // The head of a node, and the first bytes of a separator, the page of a long value, the root of a table, or a list of free pages.
    private static IEnumerable<int> StructureOf(byte[] file, int node, bool isLeaf)
    {
        var (flags, keyBytes) = (file[node + 4], BitConverter.ToUInt16(file, node + 6));
        if (!isLeaf) return Enumerable.Range(node, keyBytes == 0 ? 8 : 12);
        var bytes = flags == 1 ? 8 : flags == 2 || keyBytes == 8 ? BitConverter.ToUInt16(file, node) : 0;
        return Enumerable.Range(node, 8).Concat(Enumerable.Range(node + 8 + keyBytes, bytes));
    }

    private static void FlipEach(string path, IEnumerable<int> bits, Func<Outcome> judge, Action? restore = null)
    {
        var outcomes = bits.ToLookup(bit =>
        {
            DamagedRows.Flip(path, bit);
            HangLimitAttribute.NoteProgress();
            var outcome = judge();
            if (restore is null) DamagedRows.Flip(path, bit);
            else restore();
            return outcome;
        });
        TestContext.Out.WriteLine(string.Join(", ", outcomes.Select(group => $"{group.Key}: {group.Count()}")));
        Assert.That(outcomes[Outcome.Served].Select(bit => $"bit {bit % 8} at {bit / 8:x}"), Is.Empty);
        Assert.That(outcomes[Outcome.Found], Is.Not.Empty);
    }

    private static Outcome Compare(List<long?> answers, List<long?> expected) =>
        answers.Zip(expected).Any(pair => pair.First is not null && pair.First != pair.Second) ? Outcome.Served : answers.Contains(null) ? Outcome.Found : Outcome.Harmless;

    // Null stands for damage. One answer that reports it does not excuse another.
    private static List<long?> Ask(LmdbRowStore rows)
    {
        using var snapshot = rows.OpenSnapshot();
        var answers = Keys.Select(key => OrDamage(() => snapshot.TryGet(key, out var value) ? LmdbValue.CrcOf(key, value) : 0)).ToList();
        foreach (var open in new Func<IRowCursor>[] { snapshot.OpenCursor, () => snapshot.OpenRun(1)!, () => snapshot.OpenRun(2)! })
        {
            IRowCursor? cursor = null;
            answers.Add(OrDamage(() => Walk(cursor = open(), [], int.MaxValue)));
            answers.AddRange(Keys.Select(key => cursor is null ? null : OrDamage(() => Walk(cursor, key, 1))));
        }

        return answers;
    }

    private static long Walk(IRowCursor cursor, byte[] from, int count)
    {
        var sum = 0L;
        for (var more = cursor.Seek(from); more; more = --count > 0 && cursor.MoveNext()) sum += LmdbValue.CrcOf(cursor.Key, cursor.Value);
        return sum;
    }

    private static long? OrDamage(Func<long> read)
    {
        try
        {
            return read();
        }
        catch (LmdbException failure) when (failure.IsDamage)
        {
            return null;
        }
    }

    // Splits some pages and merges others.
    private static bool TryChange(LmdbRowStore rows) => OrDamage(() =>
    {
        var batch = new RowBatchWriter();
        foreach (var key in Keys[20..30]) batch.Delete(key);
        foreach (var key in Keys[30..].Where((_, at) => at % 6 == 0)) batch.Put(key, new byte[1400]);
        rows.Apply(new RowBatchReader(batch.Written), new AppliedPosition(5, 1, 1));
        return rows.FlushAsync().Result ? 1 : 0;
    }) == 1;

    private string PathOf(bool isRun) => isRun ? Directory.GetFiles(Path.Join(_directory, "runs"), RunFile.Pattern).Single() : FilePath;

    // Each flush leaves outdated copies of the pages, whose rows match their checksums.
    private LmdbRowStore OpenFilled()
    {
        var rows = LmdbRowStore.Open(_directory, Options);
        for (var entry = 1u; entry <= 4; entry++)
        {
            var batch = new RowBatchWriter();
            batch.Put(HistoryRow.Key, new HistoryRow(1, 1, 100, 100, 1, new RowKinds("K"u8)).ToValue());
            foreach (var (key, value) in MomentOf(entry).ToRows()) batch.Put(key, value);
            for (var row = 0; row < RowsCount; row += entry == 1 ? 1 : 5) batch.Put(Keys[row], [.. Enumerable.Repeat((byte)entry, row == 50 ? 3000 : 8)]);
            if (entry == 4) Assert.That(() => Directory.GetFiles(Path.Join(_directory, "runs"), RunFile.Pattern), Is.Not.Empty.After(60_000, 50));
            rows.Apply(new RowBatchReader(batch.Written), new AppliedPosition(entry, 1, 1));
            Assert.That(rows.FlushAsync, Is.True);
        }

        return rows;
    }

    private enum Outcome
    {
        Harmless,
        Found,
        Served,
    }
}
