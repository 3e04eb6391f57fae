using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

public sealed class QueryDirectoryCommandTests : RequestHost
{
    [TestCase(255, NtStatus.Success), TestCase(256, NtStatus.ObjectNameInvalid), TestCase(32_000, NtStatus.ObjectNameInvalid)]
    public void A_pattern_is_no_longer_than_a_name(int length, NtStatus status)
    {
        Alice.WriteAll("xyz", "x"u8);
        var query = Bodies.QueryDirectory(Alice.CreateDirectory(""), "z".PadLeft(length, '*'));
        Assert.That(Alice.Ask(Smb2Command.QueryDirectory, query).Status, Is.EqualTo(status));
    }

    [TestCase("end.", "en?\""), TestCase("end.", "e*."), TestCase("end.", "e*\uF029"), TestCase("end ", "e* ")]
    public void A_mapped_last_character_matches_in_both_spellings(string name, string pattern)
    {
        Alice.WriteAll(name, "x"u8);
        var listed = List(Alice, "", pattern).Keys.Single();
        Assert.That(listed, Does.StartWith("end"));
        Assert.That(Alice.ReadAll(listed, 1), Is.EqualTo("x"u8.ToArray()));
    }
}
