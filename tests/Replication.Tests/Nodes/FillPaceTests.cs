using Gateway.Replication.Nodes;

namespace Gateway.Replication.Tests.Nodes;

public sealed class FillPaceTests
{
    [TestCase(0.01, 0.2, 0, ExpectedResult = true)]
    [TestCase(0.01, 0.2, 500, ExpectedResult = false)]
    [TestCase(0.6, 0.5, 0, ExpectedResult = true)]
    [TestCase(0.4, 0.5, 0, ExpectedResult = false)]
    [TestCase(1.0, 0.75, 0, ExpectedResult = false)]
    public bool Filling_waits_only_under_load_and_only_while_it_is_ahead(double filled, double used, int quietMilliseconds) =>
        FillPace.MayWait(filled, used, TimeSpan.FromMilliseconds(quietMilliseconds));
}
