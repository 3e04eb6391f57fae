using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Renames of directories above cached opens, and creation times of files that are saved by renaming.</summary>
public sealed class SetNamesTests : RequestHost
{
    private const byte RenameClass = 10;
    private const byte DispositionClass = 13;
    private const uint ReadAndHandle = 3;

    private static readonly Timestamp LongAgo = new(1_000_000_000L * 1_000_000_000);

    [Test]
    public void All_handles_below_a_directory_are_broken_at_once_and_it_is_renamed_when_they_are_closed()
    {
        var holder = Enter(2);
        Alice.CloseFile(Alice.CreateDirectory("d"));
        SmbFileId[] held =
        [
            holder.CreateFile(@"d\sub", Reading, options: 1, oplock: LeaseLevel, contexts: Bodies.LeaseContext(Another(), ReadAndHandle)),
            holder.CreateFile(@"d\c", Reading, oplock: LeaseLevel, contexts: Bodies.LeaseContext(Another(), ReadAndHandle)),
            holder.CreateFile(@"d\c:s", Reading, oplock: 9),
        ];

        var rename = BeginRename("d", "e");
        Alice.AwaitInterim(rename);
        foreach (var _ in held) holder.AwaitNotification();
        foreach (var file in held) holder.CloseFile(file);
        Assert.That(Alice.Await(rename).Status, Is.EqualTo(NtStatus.Success));
        Assert.That(Alice.Exists(@"e\c"));
    }

    [Test]
    public void A_directory_is_not_renamed_when_a_file_deep_below_it_stays_open()
    {
        var holder = Enter(2);
        Alice.CloseFile(Alice.CreateDirectory("d"));
        Alice.CloseFile(Alice.CreateDirectory(@"d\sub"));
        holder.CreateFile(@"d\sub\c", Reading, oplock: LeaseLevel, contexts: Bodies.LeaseContext(LeaseKey, ReadAndHandle));

        var rename = BeginRename("d", "e");
        holder.AwaitNotification();
        holder.Ask(Smb2Command.OplockBreak, Bodies.LeaseAcknowledgment(LeaseKey, state: 1)).Require(NtStatus.Success);
        Assert.That(Alice.Await(rename).Status, Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public void The_root_of_a_share_is_refused_before_anybody_is_disturbed()
    {
        Alice.CloseFile(Alice.CreateDirectory("d"));
        Host.Tree.Names.Roots.Replace(["d"]);

        Assert.That(TryOpen(Alice, "d", Delete, options: 0x1000), Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(Set(Alice, Alice.CreateFile("d", Delete, 1), DispositionClass, [1]), Is.EqualTo(NtStatus.AccessDenied));

        Enter(2).CreateFile(@"d\c", Reading, oplock: LeaseLevel, contexts: Bodies.LeaseContext(LeaseKey, ReadAndHandle));
        Assert.That(Alice.Await(BeginRename("d", "e")).Status, Is.EqualTo(NtStatus.AccessDenied));
    }

    [TestCase("two renames"), TestCase("replace"), TestCase("delete and rename"), TestCase("delete and create")]
    public async Task A_saved_file_keeps_its_creation_time(string way)
    {
        Alice.WriteAll("Plan.docx", "old"u8);
        await ChangeAsync(new AttributeChanges { BirthTime = TimeChange.To(LongAgo) }, "Plan.docx");
        Alice.WriteAll("new.tmp", "new"u8);

        if (way == "two renames") Rename("Plan.docx", "old.tmp");
        else if (way != "replace") Remove("Plan.docx");
        if (way == "delete and create") Alice.WriteAll("plan.docx", "new"u8);
        else Rename("new.tmp", "plan.docx");

        Assert.That((await DescribeAsync("plan.docx")).BirthTime, Is.EqualTo(LongAgo));
        Assert.That(Alice.ReadAll("plan.docx", 3), Is.EqualTo("new"u8.ToArray()));
    }

    [Test]
    public async Task Other_names_and_directories_get_no_former_creation_time()
    {
        Alice.WriteAll("f", "old"u8);
        await ChangeAsync(new AttributeChanges { BirthTime = TimeChange.To(LongAgo) }, "f");
        Remove("f");
        Alice.WriteAll("g", "new"u8);
        Alice.CloseFile(Alice.CreateDirectory("f"));
        Alice.WriteAll(@"f\f", "new"u8);

        InodeAttributes[] made = [await DescribeAsync("g"), await DescribeAsync("f"), await DescribeAsync("f", "f")];
        Assert.That(made.Select(inode => inode.BirthTime), Has.None.EqualTo(LongAgo));
    }

    private ulong BeginRename(string from, string to) => Alice.Send(
        Smb2Command.SetInfo, Bodies.SetInfo(Alice.CreateFile(from, Delete, 1), 1, RenameClass, Bodies.RenameContent(to, replace: false)));

    private void Rename(string from, string to)
    {
        var file = Alice.CreateFile(from, Delete, disposition: 1);
        Assert.That(Set(Alice, file, RenameClass, Bodies.RenameContent(to, replace: true)), Is.EqualTo(NtStatus.Success));
        Alice.CloseFile(file);
    }

    private void Remove(string name) => Assert.That(TryOpen(Alice, name, Delete, options: 0x1000), Is.EqualTo(NtStatus.Success));
}
