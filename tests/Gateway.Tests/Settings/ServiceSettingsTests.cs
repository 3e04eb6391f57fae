using System.CommandLine;
using Gateway.Settings;

namespace Gateway.Tests.Settings;

/// <summary>The commands of the Debian package find the service where its settings put it.</summary>
public sealed class ServiceSettingsTests
{
    private string _file = null!;

    [SetUp]
    public void SetUp() => File.WriteAllText(_file = Path.GetTempFileName(), """{ "data": "/srv/nas", "httpPort": 8081, "nfsPort": 1, }""");

    [TearDown]
    public void TearDown() => File.Delete(_file);

    [Test]
    public void The_file_gives_the_place_of_the_service_and_nothing_else() => Assert.That(Read(""), Is.EqualTo(("/srv/nas", 8081, 2049)));

    [Test]
    public void A_server_on_that_data_takes_all_of_it()
    {
        Assert.That(Read("", isServer: true), Is.EqualTo(("/srv/nas", 8081, 1)));
        Assert.That(Read("--data /other", isServer: true), Is.EqualTo(("/other", 8080, 2049)));
    }

    [Test]
    public void An_option_overrides_it() => Assert.That(Read("--http-port 9"), Is.EqualTo(("/srv/nas", 9, 2049)));

    [Test]
    public void Another_data_directory_is_another_gateway()
    {
        Assert.That(Read("--data /other"), Is.EqualTo(("/other", 8080, 2049)));
        Assert.That(Read("", name => name == "NASGATE_DATA" ? "/other" : null), Is.EqualTo(("/other", 8080, 2049)));
    }

    [Test]
    public void Without_the_file_the_defaults_count()
    {
        File.Delete(_file);
        Assert.That(Read(""), Is.EqualTo((CommonSettings.DefaultDataDirectory(), 8080, 2049)));
    }

    private (string Data, int HttpPort, int NfsPort) Read(string line, Func<string, string?>? environment = null, bool isServer = false)
    {
        var common = new CommonSettings { ServiceFile = _file };
        var command = new RootCommand { common.NfsPort.Option };
        foreach (var option in common.PlaceOptions) command.Add(option);
        var parse = command.Parse(line);
        environment ??= _ => null;
        var sources = isServer ? common.OpenServerSources(parse, environment) : common.OpenSources(parse, environment);
        return (common.Data.Read(parse, sources), common.HttpPort.Read(parse, sources), common.NfsPort.Read(parse, sources));
    }
}
