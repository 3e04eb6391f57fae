using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Quotas;

public sealed class AccountTests
{
    [TestCase(0, 0, 0)]
    [TestCase(0, 2, 2)]
    [TestCase(2, 0, 2)]
    [TestCase(1, 2, 1)]
    [TestCase(2, 1, 1)]
    public void The_grace_ends_with_the_limit_that_was_passed_first(int bytes, int files, int first) =>
        Assert.That(new Account(OverSince(bytes), OverSince(files), 0).GraceEnds, Is.EqualTo(OverSince(first).GraceEnds));

    private static Allowance OverSince(int second) => new() { OverSince = second * 1_000_000_000L };
}
