using Gateway.Cli.Files;
using Gateway.Replication.Control;

namespace Gateway.Tests.Cli;

public sealed class SharingDifferenceTests
{
    [TestCase("shares", """[{"name":"hr","readOnly":true}]""", """[{"name":"HR"},{"name":"new"}]""", "option ro (share HR)")]
    [TestCase(
        "exports",
        """[{"path":"/a","volume":"files","clients":[{"match":"*","readOnly":true}]}]""",
        """[{"path":"/a/","volume":"files","clients":[{"match":"::1"}]}]""",
        "ro for ::1 (export /a/)")]
    [TestCase("shares", "[null]", "[]", "any restrictions of the previous record")]
    public void A_new_list_says_what_it_lifts(string key, string before, string after, string removed) => Assert.That(
        SharingDifference.Removed(key, new ControlValue(1, $$"""{"{{key}}":{{before}}}"""), $$"""{"{{key}}":{{after}}}""").Single(),
        Does.StartWith(removed));
}
