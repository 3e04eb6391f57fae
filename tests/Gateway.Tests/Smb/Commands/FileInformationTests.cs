using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Sizes, times, extended attributes and security descriptors through QUERY_INFO and SET_INFO.</summary>
public sealed class FileInformationTests : RequestHost
{
    private const byte StandardClass = 5;
    private const byte FullEaClass = 15;
    private const byte AllocationClass = 19;
    private const byte EndOfFileClass = 20;

    [Test]
    public void A_stream_of_a_directory_has_its_size()
    {
        Alice.CloseFile(Alice.CreateDirectory("d"));
        Alice.WriteAll("d:tags", "green"u8);

        var opened = Alice.Ask(Smb2Command.Create, Bodies.Create("d:tags", Reading, 1)).Require(NtStatus.Success);
        Assert.That((opened.U64(40), opened.U64(48)), Is.EqualTo((4096, 5)));
        Assert.That((Smb2FileAttributes)opened.U32(56) & Smb2FileAttributes.Directory, Is.EqualTo(Smb2FileAttributes.None));
        Assert.That(BitConverter.ToInt64(Query(Alice, opened.FileId, StandardClass), 8), Is.EqualTo(5));
        Assert.That(BitConverter.ToInt64(Query(Alice, Alice.CreateDirectory("d"), StandardClass), 8), Is.Zero);
    }

    [TestCase(0u), TestCase(DirectoryOption)]
    public async Task The_write_time_can_be_frozen_through_a_stream(uint options)
    {
        Alice.CloseFile(Alice.CreateFile("n", options: options));
        var stream = Alice.CreateFile("n:tags");
        var before = new Timestamp(1_000_000_000);
        await ChangeAsync(new AttributeChanges { ModifyTime = TimeChange.To(before) }, "n");

        SetWriteTime(stream, -1);
        Alice.WriteFile(stream, 0, "red"u8);
        Assert.That((await DescribeAsync("n")).ModifyTime, Is.EqualTo(before));

        SetWriteTime(stream, -2);
        Alice.WriteFile(stream, 0, "blue"u8);
        Assert.That((await DescribeAsync("n")).ModifyTime, Is.Not.EqualTo(before));
    }

    [TestCase(EndOfFileClass), TestCase(AllocationClass)]
    public void The_largest_number_is_no_size(byte information) => Assert.That(
        Set(Alice, Alice.CreateFile("f"), information, BitConverter.GetBytes(long.MaxValue)), Is.EqualTo(NtStatus.InvalidParameter));

    [TestCase("user.comment", NtStatus.Success)]
    [TestCase("a?b", NtStatus.InvalidEaName)]
    [TestCase("a\tb", NtStatus.InvalidEaName)]
    public void Names_of_extended_attributes_are_checked(string name, NtStatus status)
    {
        var attribute = new MessageWriter().U32(0).U8(0).U8((byte)name.Length).U16(1).Bytes(Encoding.ASCII.GetBytes(name)).U8(0).U8(1);
        Assert.That(Set(Alice, Alice.CreateFile("f"), FullEaClass, attribute.ToArray()), Is.EqualTo(status));
    }

    [TestCase(0x47u, 0), TestCase(0x77u, 1)]
    public async Task Everything_but_the_audit_entries_is_read_without_the_privilege(uint parts, int labels)
    {
        Alice.WriteAll("f", "x"u8);
        var label = new AccessControlEntry(AceType.SystemMandatoryLabel, AceFlags.None, AccessMask.ReadData, new Sid(16, 4096));
        var audit = new AccessControlEntry(AceType.SystemAudit, AceFlags.None, AccessMask.FileAll, WellKnownSids.Everyone);
        var plain = SecurityOf(Alice, "f");
        var audited = plain with { Control = plain.Control | SecurityControl.SaclPresent, Sacl = new AccessControlList([audit, label]) };
        await Host.Tree.Security.SetDescriptorAsync((await DescribeAsync("f")).Inode, audited, Caller.Root);

        var read = SecurityOf(Alice, "f", parts);
        Assert.That(read.Dacl, Is.EqualTo(plain.Dacl));
        Assert.That(read.Sacl!.Entries.ToArray(), Is.EqualTo(Enumerable.Repeat(label, labels)));
        Assert.That(() => SecurityOf(Alice, "f", parts | 8), Throws.TypeOf<SmbStatusException>().With.Message.Contains("AccessDenied"));
    }

    private void SetWriteTime(SmbFileId file, long time)
    {
        var basic = new MessageWriter().Zeros(16).Bytes(BitConverter.GetBytes(time)).Zeros(16);
        Assert.That(Set(Alice, file, BasicClass, basic.ToArray()), Is.EqualTo(NtStatus.Success));
    }
}
