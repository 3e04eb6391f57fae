using Gateway.Cluster.Alerts;
using Gateway.Hosting.Logging;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting.Logging;

/// <summary>Logs give way by their count. No clock can empty them.</summary>
public sealed class ProcessLogTests
{
    private string _data = "";

    [SetUp]
    public void Create() => _data = Directory.CreateTempSubdirectory("logs-").FullName;

    [TearDown]
    public void Delete() => Directory.Delete(_data, recursive: true);

    [Test]
    public void The_ten_newest_files_stay_however_old_they_are()
    {
        var logs = Directory.CreateDirectory(Path.Combine(_data, "logs")).FullName;
        string[] old = [.. Enumerable.Range(10, 12).Select(day => Path.Combine(logs, $"nasgate-200101{day}.log"))];
        var other = Path.Combine(logs, "notes.log");
        foreach (var file in old.Append(other)) File.WriteAllText(file, "line\n");

        using (var log = ProcessLog.Open(LocalGateway.Options(_data).Process with { LogLevel = LogLevel.Information }))
            log.Factory.CreateLogger("test").Log(LogLevel.Information, default, "line", null, (text, _) => text);

        Assert.That(Directory.GetFiles(logs), Has.Length.EqualTo(11).And.SupersetOf(old[3..].Append(other)));
    }

    [Test]
    public void A_name_of_a_client_adds_no_line()
    {
        using (var log = ProcessLog.Open(LocalGateway.Options(_data).Process with { LogLevel = LogLevel.Information }))
            log.Factory.CreateLogger("test").LocksOfClientFreed(System.Net.IPAddress.Loopback, "host\n2026 ERR\u001b[2J");

        Assert.That(File.ReadAllLines(Directory.GetFiles(Path.Combine(_data, "logs")).Single()).Single(), Does.Contain("host?2026 ERR?[2J"));
    }

    [Test]
    public void The_newest_events_stay()
    {
        var events = Open();
        for (var number = 0; number <= EventLog.EventsMax; number++) events.Add(Severity.Notice, $"{number}");
        events.Save();
        Assert.That(Open().Events.Select(one => one.Text), Is.EqualTo(Enumerable.Range(1, EventLog.EventsMax).Reverse().Select(number => $"{number}")));

        EventLog Open() => new(Path.Combine(_data, "events.json"), "gw", TimeProvider.System, NullLogger.Instance);
    }
}
