using System.IO.Compression;
using Gateway.Telemetry.Audit;

namespace Gateway.Tests.Telemetry.Audit;

public sealed class AuditStoreTests
{
    private const int Block = AuditStore.BlockRecords;

    private static readonly DateTime Noon = new(2026, 12, 18, 12, 0, 0, DateTimeKind.Utc);

    private string _directory = "";

    [SetUp]
    public void MakeDirectory() => _directory = Directory.CreateTempSubdirectory("nasgate-audit").FullName;

    [TearDown]
    public void Clean() => Directory.Delete(_directory, recursive: true);

    /// <summary>Every block has writes in /team and removals elsewhere. Removals in /team are rare.</summary>
    internal static AuditRecord RecordOf(long number, int rarity = 3000) => new(
        number, Noon.AddMilliseconds(100 * number), "gw", "SMB", $"user{number % 7}", "10.0.0.17", number % 3 == 0 ? "remove" : "write", "ok", "files",
        $"/{(number % 3 == 0 && number % rarity != 0 ? "teamwork" : "team")}/Ärger {number % 50}/report-{number}.xlsx");

    [Test]
    public void A_damaged_block_is_reported_and_hides_no_other()
    {
        using var store = Fill(7000);
        using (var file = File.OpenHandle(Directory.GetFiles(_directory, "*.gz").Min()!, access: FileAccess.Write)) RandomAccess.Write(file, "rot"u8, 500);

        var found = store.Find(new AuditQuery { User = "user1", Limit = AuditQuery.LimitMax }, default);
        Assert.That((found[0].Number, found[^1].Did), Is.EqualTo((6994, "lose")));
        Assert.That(store.ReadAfter(0).Sum(records => records.Count), Is.EqualTo(1 + 7000 - Block));
    }

    [TestCase("/plain name.txt")]
    [TestCase("/a+b/<c>&'d'")]
    [TestCase("/\"path\":\"/x\n")]
    public void A_rename_is_found_by_its_new_name(string to)
    {
        using var store = Fill(0);
        var rename = RecordOf(1) with { Did = "rename", To = to };
        store.Append(rename);
        while (store.NextNumber < 7000) store.Append(RecordOf(store.NextNumber));
        store.Flush();

        Assert.That(store.Find(new AuditQuery { Path = to.ToUpperInvariant() }, default), Is.EqualTo([rename]));
        Assert.That(store.Find(new AuditQuery { Find = to[1..^1].ToUpperInvariant() }, default), Is.EqualTo([rename]));
    }

    [TestCase("/team", "remove", "", 2)]
    [TestCase("TEAM/ärger 7/", "", "", 93)]
    [TestCase("/team/Ärger 17/report-17.xlsx", "", "", 1)]
    [TestCase("/team", "remove", "USER4", 1)]
    [TestCase("/", "", "user0", 1000)]
    [TestCase("/tea", "", "", 0)]
    public void A_search_finds_what_reading_everything_would(string path, string did, string user, int count)
    {
        using var store = Fill(7000);
        var query = new AuditQuery { Path = path, Did = did, User = user, Volume = "files", Limit = AuditQuery.LimitMax };
        var expected = Enumerable.Range(1, 7000).Reverse().Select(number => RecordOf(number)).Where(query.Matches).ToList();
        Assert.That(store.Find(query, default), Is.EqualTo(expected).And.Count.EqualTo(count));
    }

    [Test]
    public void Only_blocks_with_a_match_are_read_and_pages_follow_each_other()
    {
        using var store = Fill(4 * Block + 1);
        var file = new AuditFile(Directory.GetFiles(_directory, "*.gz").Single());
        Assert.That(file.Blocks(new AuditQuery { Path = "/team", Did = "remove" }).Select(block => block.LastNumber), Is.EqualTo([3L * Block, 2L * Block]));
        Assert.That(store.Find(new AuditQuery { Before = RecordOf(Block + 2).Time, Limit = 2 }, default), Is.EqualTo([RecordOf(Block + 1), RecordOf(Block)]));

        using var whole = new GZipStream(File.OpenRead(file.Path), CompressionMode.Decompress);
        Assert.That(AuditLines.Read(whole), Has.Count.EqualTo(4 * Block));
    }

    [Test]
    public void What_a_crash_leaves_half_written_is_overwritten([Values("*.gz", "*.index", "*.jsonl")] string files, [Values(9, 20_000)] int bytes)
    {
        Fill(Block + 5).Dispose();
        File.AppendAllText(Directory.GetFiles(_directory, files).Single(), new string('{', bytes));
        Fill(Block).Dispose();
        using var store = Fill(0);
        Assert.That(store.ReadAfter(3).SelectMany(records => records).Select(record => (int)record.Number), Is.EqualTo(Enumerable.Range(4, 2 * Block + 2)));
    }

    [Test]
    public void A_crash_after_sealing_repeats_no_record()
    {
        using (var crashing = Fill(Block)) crashing.Append(RecordOf(Block + 1));
        using var store = Fill(0);
        Assert.That(store.Find(new AuditQuery { Limit = AuditQuery.LimitMax }, default), Has.Count.EqualTo(Block));
    }

    [Test]
    public void The_oldest_files_give_way()
    {
        using var store = Fill(50 * Block, bytesMax: 2 << 20);
        Assert.That(new DirectoryInfo(_directory).GetFiles().Sum(file => file.Length), Is.LessThan(2 << 20));
        Assert.That(store.ReadAfter(0).First()[0].Number, Is.InRange(Block, 40 * Block));
    }

    private AuditStore Fill(int count, long bytesMax = 1 << 30)
    {
        var store = new AuditStore(_directory, bytesMax);
        for (var i = 0; i < count; i++) store.Append(RecordOf(store.NextNumber));
        store.Flush();
        return store;
    }
}
