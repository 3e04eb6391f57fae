using System.Text.Json;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Accounts;
using Gateway.Administration.Operations.Volumes;
using Gateway.FileSystem.Tables;
using Gateway.Identity.Users;

namespace Gateway.Tests.Administration.Api;

public sealed class RequestJsonTests
{
    [Test]
    public void Quantities_may_be_written_as_in_commands()
    {
        Assert.That(
            Read<QuotaLimits>("""{"hardBytes": "1.5T", "softBytes": 7, "hardFiles": "1M"}"""), Is.EqualTo(new QuotaLimits(7, 3L << 39, 0, 1_000_000)));
        Assert.That(Read<Window>("""{"seconds": "4w"}""").Seconds, Is.EqualTo(28 * 86_400));
        Assert.That(Read<NewToken>("""{"name": "a", "role": "viewer", "days": "1y"}""").Days, Is.EqualTo(365));
        Assert.That(Read<MemberChange>("""{"bytesPerSecond": "2M"}""").BytesPerSecond, Is.EqualTo(2 << 20));
        Assert.That(Read<MemberChange>("""{"bytesPerSecond": null}""").BytesPerSecond, Is.Null);
    }

    [TestCase(typeof(NewUser), """{"name": "a"}""", "the value lacks 'password'")]
    [TestCase(typeof(NewUser), """{"name": null, "password": "x"}""", "$.name must be a string")]
    [TestCase(typeof(NewUser), """{"name": "a", "password": "x", "uid": -1}""", "$.uid must be a whole number from 0 to 4294967295")]
    [TestCase(typeof(NewUser), """{"name": "a", "password": "x", "groups": null}""", "$.groups must be a list: [ … ]")]
    [TestCase(typeof(NewUser), """{"name": "a", "password": "x", "groups": [true]}""", "$.groups[0] must be a whole number from 0 to 4294967295")]
    [TestCase(typeof(NewToken), """{"name": "a", "role": "boss"}""", "$.role must be one of none, viewer, operator, administrator")]
    [TestCase(typeof(NewToken), """{"name": "a", "role": "viewer", "days": "36h"}""", "$.days: '36h' is not a whole number of days")]
    [TestCase(typeof(NewGroup), """{"name": "a", "id": 1}""", "$.id is unknown; the fields are name, gid")]
    [TestCase(typeof(QuotaLimits), """{"hardBytes": "much"}""", "$.hardBytes: 'much' is not a size: write 500M, 50G or 1.5T")]
    [TestCase(typeof(QuotaLimits), """{"hardBytes": 1.5}""", "$.hardBytes must be a whole number")]
    [TestCase(typeof(QuotaLimits), """{"hardBytes": null}""", "$.hardBytes must be a whole number")]
    [TestCase(typeof(Switch), "[]", "the value must be an object: { … }")]
    [TestCase(typeof(Switch), "", "it is empty")]
    [TestCase(typeof(Switch), "{'on': true}", "names and strings need double quotes")]
    [TestCase(typeof(Switch), """{"on": true,}""", "a comma follows the last value")]
    public void A_mistake_is_described_without_the_types_of_the_program(Type type, string json, string says)
    {
        var error = Assert.Catch<JsonException>(() => JsonSerializer.Deserialize(json, type, ApiJson.Strict))!;
        Assert.That(JsonMistake.Describe(error, ApiJson.Strict.GetTypeInfo(type)), Is.EqualTo(says));
    }

    private static T Read<T>(string json) => JsonSerializer.Deserialize<T>(json, ApiJson.Strict)!;
}
