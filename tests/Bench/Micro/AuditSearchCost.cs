using System.Diagnostics;
using Gateway.Telemetry.Audit;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Telemetry.Audit;

namespace Gateway.Bench.Micro;

/// <summary>Measures searches in an audit trail of ten million records.</summary>
public sealed class AuditSearchCost : ApiFixture
{
    [TestCase("path=/team&did=remove")]
    [TestCase("path=/team/%C3%84rger 17/report-17.xlsx")]
    [TestCase("path=/teamwork&did=remove")]
    [TestCase("user=user3")]
    public async Task Among_ten_million_records(string query)
    {
        var times = new List<long>();
        while (times.Count < 5)
        {
            var watch = Stopwatch.StartNew();
            Assert.That((await AskAsync($"GET audit?{query}"))["items"]!.AsArray(), Is.Not.Empty);
            times.Add(watch.ElapsedMilliseconds);
        }

        var bytes = new DirectoryInfo(Options.AuditDirectory).GetFiles().Sum(file => file.Length);
        await TestContext.Out.WriteLineAsync($"measured: {string.Join(", ", times)} ms, in {bytes >> 20} MiB");
    }

    protected override void Prepare()
    {
        using var store = new AuditStore(Options.AuditDirectory, 1 << 30);
        while (store.NextNumber <= 10_000_000) store.Append(AuditStoreTests.RecordOf(store.NextNumber, rarity: 99_999));
        store.Flush();
    }
}
