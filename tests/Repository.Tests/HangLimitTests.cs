using Gateway.Assertions;

namespace Gateway.Repository.Tests;

/// <summary>The limit depends on NUnit calling an attribute of the assembly, which an upgrade could change without a word.</summary>
public sealed class HangLimitTests
{
    private bool _fixtureWasWatched;

    [OneTimeSetUp]
    public void SetUp() => _fixtureWasWatched = HangLimitAttribute.Watches($"{TestContext.CurrentContext.Test.ID} fixture");

    [Test]
    public void A_test_has_a_limit() => Assert.That(HangLimitAttribute.Watches(TestContext.CurrentContext.Test.ID));

    [Test]
    public void The_set_up_of_a_fixture_has_a_limit() => Assert.That(_fixtureWasWatched);
}
