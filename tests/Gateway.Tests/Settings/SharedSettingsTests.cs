using System.Net;
using Gateway.Settings;

namespace Gateway.Tests.Settings;

public sealed class SharedSettingsTests
{
    [TestCase("false", null)]
    [TestCase("true", "true")]
    public void The_default_that_an_earlier_version_stored_does_not_keep_a_member_off_port_111(string stored, string? expected) => Assert.That(
        SharedSettings.For(new Dictionary<string, string> { ["portmap"] = stored }, IPAddress.Loopback).GetValueOrDefault("portmap"),
        Is.EqualTo(expected));
}
