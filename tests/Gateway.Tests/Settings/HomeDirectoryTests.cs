using Gateway.Settings;

namespace Gateway.Tests.Settings;

/// <summary>Where the data of a user goes who has no application data folder yet.</summary>
[NonParallelizable]
public sealed class HomeDirectoryTests
{
    private const string Variable = "XDG_DATA_HOME";

    private string _directory = "";
    private string _startedIn = "";
    private string? _before;

    [SetUp]
    public void SetUp()
    {
        _directory = Directory.CreateTempSubdirectory("nasgate-home").FullName;
        _startedIn = Environment.CurrentDirectory;
        _before = Environment.GetEnvironmentVariable(Variable);
        Environment.SetEnvironmentVariable(Variable, Path.Combine(_directory, "share"));
        Environment.CurrentDirectory = _directory;
    }

    [TearDown]
    public void TearDown()
    {
        Environment.CurrentDirectory = _startedIn;
        Environment.SetEnvironmentVariable(Variable, _before);
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public void It_does_not_depend_on_where_the_program_is_started()
    {
        // For example a copy of the sources.
        Directory.CreateDirectory("nasgate/gateway");
        Assert.That(Find(), Is.EqualTo(Path.Combine(_directory, "share", "nasgate")));
    }

    [Test]
    public void What_the_first_release_left_where_it_was_started_is_found_there()
    {
        Directory.CreateDirectory("nasgate/gateway/control");
        Assert.That(Find(), Is.EqualTo("nasgate"));
        Directory.CreateDirectory(Path.Combine(_directory, "share", "nasgate"));
        Assert.That(Find(), Is.EqualTo(Path.Combine(_directory, "share", "nasgate")));
    }

    [Test]
    public void The_service_stays_in_its_home_if_an_earlier_version_has_run_there()
    {
        Assert.That(CommonSettings.FindUserData(isService: true), Is.EqualTo("/var/lib/nasgate"));
        var earlier = Directory.CreateDirectory(Path.Combine(_directory, "share", "nasgate")).FullName;
        Assert.That(CommonSettings.FindUserData(isService: true), Is.EqualTo(earlier));
    }

    private static string Find() => CommonSettings.FindUserData(isService: false);
}
