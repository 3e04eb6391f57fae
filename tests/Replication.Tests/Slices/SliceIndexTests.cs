using Gateway.Replication.Slices;

namespace Gateway.Replication.Tests.Slices;

public sealed class SliceIndexTests
{
    [Test]
    public void It_agrees_with_a_sorted_dictionary_while_it_fills_and_empties()
    {
        var (random, index, model) = (new Random(1), new SliceIndex(), new SortedDictionary<SliceId, SlicePlace>());
        for (var step = 1; step <= 60_000; step++)
        {
            var id = new SliceId((ulong)random.Next(1, 3), (ulong)random.Next(1100));
            Assert.That(index[id] == model.GetValueOrDefault(id));
            var fills = step / 20_000 % 2 == 0;
            index[id] = model[id] = fills ? new SlicePlace((uint)step, 0, step, SliceState.Live) : default;
            if (!fills) model.Remove(id);
            if (step % 500 == 0) Assert.That(index.From(id).SequenceEqual(model.Where(one => one.Key >= id).Select(one => (one.Key, one.Value))));
        }

        Assert.That(index.Live, Is.EqualTo(model.Count));
    }

    [Test]
    public void A_long_run_is_listed_in_parts()
    {
        var (catalog, runs) = (new SliceCatalog(), new List<(SliceId First, ulong Count)>());
        for (ulong i = 0; i < 5000; i++) catalog.Load(new SliceId(1, i), new SlicePlace(1, 0, 1, SliceState.Live));

        Assert.That(catalog.ListRuns(default, 3000, runs), Is.False);
        Assert.That(runs, Is.EqualTo([(new SliceId(1, 0), 3000UL)]));
    }

    [Test]
    public void Its_memory_is_counted_until_it_is_closed([Values(1u, 20u)] uint stride)
    {
        var (catalog, memory) = (new SliceCatalog(), new IndexMemory());
        for (var slice = 0u; slice < 10_000; slice++) catalog.Load(new SliceId(1, slice * stride), new SlicePlace(1, 4096, 1, SliceState.Live));
        catalog.ReportTo(memory);
        Assert.That(memory.Bytes / 10_000, stride == 1 ? Is.InRange(12, 20) : Is.InRange(20, 40));
        catalog.Close();
        Assert.That(memory.Bytes, Is.Zero);
    }
}
