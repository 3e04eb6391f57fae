using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Tests.Owner.Replicas;

public sealed class WrittenSlicesTests
{
    [Test]
    public void The_slice_of_a_slow_checkpoint_outlasts_any_number_of_others()
    {
        var written = new WrittenSlices();
        for (ulong i = 1; i <= WrittenSlices.CountMax + 2; i++) written.Begin(new SliceRef(new SliceId(1, i), 1, 0), isOfCheckpoint: i == 1);

        Assert.That((written.Contains(new SliceId(1, 1)), written.Contains(new SliceId(1, 2))), Is.EqualTo((true, false)));
    }
}
