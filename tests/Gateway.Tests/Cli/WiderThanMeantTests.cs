namespace Gateway.Tests.Cli;

/// <summary>Commands that leave more open than their user may think say so.</summary>
public sealed class WiderThanMeantTests : CommandFixture
{
    [TestCase("export add /Scans --client 10.0.0.8", true)]
    [TestCase("share set Payroll --comment hi", true)]
    [TestCase("export add /everything --client 10.0.0.8 --directory /", false)]
    public async Task A_new_name_without_a_directory_is_warned_of(string line, bool warns)
    {
        await RunAsync(line);
        Assert.That(Errors.Contains("it serves the whole volume"), Is.EqualTo(warns));
    }

    [Test]
    public async Task A_change_of_a_directory_says_that_its_content_stays()
    {
        await RunAsync("file mkdir /h");
        Assert.That(await RunAsync("permission set /h --read nas"), Does.Contain("What is in it is unchanged"));
        Assert.That(await RunAsync("permission set /h --read nas --recursive"), Does.Not.Contain("unchanged"));
    }

    [Test]
    public async Task The_undo_for_guests_admits_them_again()
    {
        await RunAsync("share add Inbox --guests write");
        Assert.That(await RunAsync("share set Inbox --guests none"), Does.Contain("nasgate share set Inbox --guests write"));
    }
}
