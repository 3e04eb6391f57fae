using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>The requests by which Windows clones blocks, and trimming.</summary>
public sealed class IoctlCopiesTests : RequestHost
{
    private const int OutputAt = 48;

    [Test]
    public void A_file_is_cloned_as_Windows_does_it()
    {
        var content = Enumerable.Range(0, 5000).Select(number => (byte)(number % 251)).ToArray();
        var source = Alice.CreateFile("source");
        Alice.WriteFile(source, 0, content);
        var target = Alice.CreateFile("target");

        var integrity = Control(FileControlCode.GetIntegrityInformation, source, []).Require(NtStatus.Success);
        Control(FileControlCode.SetIntegrityInformation, target, integrity.Body.Slice(OutputAt, 8)).Require(NtStatus.Success);
        Assert.That(Set(Alice, target, 20, BitConverter.GetBytes(5000L)), Is.EqualTo(NtStatus.Success));
        var clusters = new MessageWriter().U64(source.Persistent).U64(source.Volatile).U64(0).U64(0).U64(2 * integrity.U32(OutputAt + 12));
        Control(FileControlCode.DuplicateExtentsToFile, target, clusters.ToArray()).Require(NtStatus.Success);

        Assert.That(Alice.ReadFile(target, 0, 9000), Is.EqualTo(content));
    }

    [Test]
    public void The_integrity_setting_is_read_back()
    {
        var file = Alice.CreateFile("f");
        uint Algorithm() => Control(FileControlCode.GetIntegrityInformation, file, []).Require(NtStatus.Success).U32(OutputAt);

        Assert.That(SetIntegrity(file, 2), Is.EqualTo(NtStatus.Success));
        Assert.That(SetIntegrity(file, 0xFFFF), Is.EqualTo(NtStatus.Success));
        Assert.That(Algorithm(), Is.EqualTo(1));

        var off = new MessageWriter().Zeros(8).U8(1).Zeros(7).ToArray();
        Control(FileControlCode.SetIntegrityInformationEx, file, off).Require(NtStatus.Success);
        Assert.That(Algorithm(), Is.Zero);
    }

    [Test]
    public void Wrong_integrity_settings_are_refused()
    {
        var file = Alice.CreateFile("f");
        foreach (var (algorithm, flags) in new[] { (3, 0u), (0, 1u), (0xFFFF, 1u), (1, 2u) })
            Assert.That(SetIntegrity(file, algorithm, flags), Is.EqualTo(NtStatus.InvalidParameter), $"{algorithm} {flags}");
        Assert.That(SetIntegrity(Alice.CreateFile("f", Reading), 1), Is.EqualTo(NtStatus.AccessDenied));
    }

    [TestCase(0u, NtStatus.Success), TestCase(1u, NtStatus.InvalidParameter)]
    public void A_trim_has_no_key(uint key, NtStatus status)
    {
        var trim = new MessageWriter().U32(key).U32(1).U64(0).U64(4096).ToArray();
        Assert.That(Control(FileControlCode.FileLevelTrim, Alice.CreateFile("f"), trim).Status, Is.EqualTo(status));
    }

    [Test]
    public void Integrity_and_object_ids_are_announced()
    {
        var reply = Alice.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(Alice.CreateDirectory(""), 2, 5)).Require(NtStatus.Success);
        Assert.That(reply.U32(8) & 0x04010000, Is.EqualTo(0x04010000));
    }

    [Test]
    public void A_new_file_has_integrity_if_it_asks_or_its_directory_has()
    {
        const uint Integrity = 0x8000;
        uint Made(string name, uint attributes = 0) =>
            Alice.Ask(Smb2Command.Create, Bodies.Create(name, disposition: 5, attributes: attributes)).Require(NtStatus.Success).U32(56) & Integrity;

        Assert.That(SetIntegrity(Alice.CreateFile("d", options: DirectoryOption), 1), Is.EqualTo(NtStatus.Success));
        Assert.That(new[] { Made("plain"), Made("asked", Integrity), Made("asked"), Made(@"d\f") }, Is.EqualTo(new[] { 0u, Integrity, Integrity, Integrity }));
    }

    [TestCase(0u, 1u), TestCase(DirectoryOption, 0u)]
    public void Enforcement_is_read_back_for_files(uint options, uint flags)
    {
        var file = Alice.CreateFile("f", options: options);
        uint Flags() => Control(FileControlCode.GetIntegrityInformation, Alice.CreateFile("f", Reading), []).Require(NtStatus.Success).U32(OutputAt + 4);

        Assert.That(SetIntegrity(file, 1, flags: 1), Is.EqualTo(NtStatus.Success));
        Assert.That(Flags(), Is.EqualTo(flags));
        Assert.That(SetIntegrity(file, 0xFFFF), Is.EqualTo(NtStatus.Success));
        Assert.That(Flags(), Is.Zero);
    }

    private NtStatus SetIntegrity(SmbFileId file, int algorithm, uint flags = 0) =>
        Control(FileControlCode.SetIntegrityInformation, file, new MessageWriter().U16(algorithm).U16(0).U32(flags).ToArray()).Status;

    private SmbReply Control(FileControlCode code, SmbFileId file, ReadOnlySpan<byte> input) =>
        Alice.Ask(Smb2Command.Ioctl, Bodies.Ioctl((uint)code, file, input));
}
