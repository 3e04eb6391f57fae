namespace Gateway.Repository.Tests;

/// <summary>All suites compare content with it, so it must not call different bytes equal.</summary>
public sealed class IsTests
{
    [TestCase(new byte[] { 1, 2 }, new byte[] { 1, 2 }, ExpectedResult = true)]
    [TestCase(new byte[] { 1, 2 }, new byte[] { 1, 3 }, ExpectedResult = false)]
    [TestCase(new byte[] { 1, 2 }, new byte[] { 1 }, ExpectedResult = false)]
    [TestCase(new byte[0], null, ExpectedResult = false)]
    [TestCase(null, new byte[0], ExpectedResult = false)]
    [TestCase(null, null, ExpectedResult = true)]
    public bool Bytes_are_compared(byte[]? actual, byte[]? expected) => Is.EqualTo(expected).ApplyTo(actual).IsSuccess;
}
