using Gateway.Cli.Files;
using Gateway.Settings;

namespace Gateway.Tests.Cli;

public sealed class WholeVolumeGuardTests
{
    private static readonly (string, string, string)[] Existing = [("/files", "files", ""), ("/accounting", "files", "accounting")];

    [TestCase("/fiels", null, "/files")]
    [TestCase("/file", null, "/files")]
    [TestCase("/Files", null, "/files")]
    [TestCase("/files.", null, "/files")]
    [TestCase("/fiels", "files", "/files")]
    [TestCase("/acountng", "files", "/accounting")]
    public void A_typo_is_refused(string name, string? volume, string meant) => Assert.That(
        () => new WholeVolumeGuard("export", name, volume).RefuseTypo(Existing),
        Throws.TypeOf<SettingException>().With.Message.Contains($"did you mean {meant}?"));

    [TestCase("/files2", null)]
    [TestCase("/files-ro", null)]
    [TestCase("/films", "films")]
    [TestCase("/payroll", null)]
    public void Another_name_is_accepted(string name, string? volume) =>
        Assert.That(() => new WholeVolumeGuard("export", name, volume).RefuseTypo(Existing), Throws.Nothing);

    [TestCase("y\n", true)]
    [TestCase("Yes\n", true)]
    [TestCase("n\n", false)]
    [TestCase("\n", false)]
    [TestCase("", false)]
    public void Only_yes_confirms(string reply, bool isConfirmed)
    {
        using var output = new StringWriter();
        Assert.That(
            () => new WholeVolumeGuard("share", "payroll", null).Confirm(new StringReader(reply), output),
            isConfirmed ? Throws.Nothing : Throws.TypeOf<SettingException>());
        Assert.That(output.ToString(), Does.Contain("the whole volume files?"));
    }
}
