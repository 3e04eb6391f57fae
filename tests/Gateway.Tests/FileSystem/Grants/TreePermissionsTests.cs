using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.History;

namespace Gateway.Tests.FileSystem.Grants;

public sealed class TreePermissionsTests : TreeFixture
{
    private const AccessRights Writes = AccessRights.Read | AccessRights.Modify;

    private static readonly Grant BobWrites = new(Trustee.User(Bob.Uid), AccessLevel.Write);

    [Test]
    public async Task The_next_owner_finishes_a_job_from_its_row()
    {
        var top = await MakeDirectoryAsync(Tree.Root, "top");
        var files = await Task.WhenAll(Enumerable.Range(0, 600).Select(number => CreateAsync(top, $"f{number}")));
        var job = new PermissionJob(top, "/top") { IsRecursive = true, Id = 7, Grants = [BobWrites, new(Trustee.Everyone, null)], Readers = [Trustee.Everyone] };

        // The first owner has got as far as one directory.
        var below = await MakeDirectoryAsync(top, "below");
        var last = await CreateAsync(below, "last");
        await OkAsync(Tree.Mutations.RunAsync(new GrantMutation(Tree.Mutations.Volume, below, job), default));
        await Store.ExecuteAsync(new PermissionJobMutation(job));
        await CloseTreeAsync();
        await ReopenAsync();
        Assert.That(Tree.Grants.List().Single(), Has.Property("Outcome").Null);

        await Tree.RunBackgroundRoundAsync();
        Assert.That(Tree.Grants.List().Single() is { Outcome: FileStatus.Ok, Job.Id: 7, Total: 603, Done: 603, Kept: 0 });
        foreach (var file in files.Append(last)) Assert.That((await RightsAsync(file, Bob), await RightsAsync(file, Alice)), Is.EqualTo((Writes, AccessRights.None)));
        using var rows = Store.OpenSnapshot();
        Assert.That(PermissionJob.Find(rows), Is.Null);
    }

    [Test]
    public async Task A_rename_cannot_hide_a_file_behind_a_running_job()
    {
        var top = await MakeDirectoryAsync(Tree.Root, "top");
        foreach (var name in "passed ahead last".Split(' ')) await CreateAsync(top, name);
        await Store.ExecuteAsync(new PermissionJobMutation(new PermissionJob(top, "/top") { IsRecursive = true, Grants = [BobWrites] }));

        await OkAsync(Tree.Names.RenameAsync(top, "ahead"u8, top, "passed"u8, Root));

        using var rows = Store.OpenSnapshot();
        Assert.That(InodeRows.ListEntries(rows, top.Number, 9, 0).Select(entry => entry.Name), Is.EqualTo(new[] { Bytes("last"), Bytes("passed") }));
    }

    [Test]
    public async Task A_row_keeps_every_field()
    {
        var job = new PermissionJob(new InodeId(5, 6), "/ä")
        {
            Id = 1,
            Undo = 2,
            IsRecursive = true,
            Replaces = true,
            Owner = 0,
            Source = new Moment(0, 3, 0, 4),
            Grants = [BobWrites, new(Trustee.Group(9), null)],
            Readers = [Trustee.Everyone],
            Demoted = new HashSet<uint> { 7 },
            Excluded = [8],
            Inherits = true,
            TakesTop = true,
            Limit = ShareLimit.ByList,
            Writers = [Trustee.Guests],
        };
        await Store.ExecuteAsync(new PermissionJobMutation(job));

        using var rows = Store.OpenSnapshot();
        var found = PermissionJob.Find(rows)!;
        Assert.That(found with { Grants = job.Grants, Readers = job.Readers, Writers = job.Writers, Demoted = job.Demoted, Excluded = job.Excluded }, Is.EqualTo(job with { IsResumed = true }));
        Assert.That(found.Writers, Is.EqualTo(job.Writers));
        Assert.That(found.Demoted, Is.EqualTo(job.Demoted));
        Assert.That(found.Grants.SequenceEqual(job.Grants) && found.Readers.SequenceEqual(job.Readers) && found.Excluded.SequenceEqual(job.Excluded));
    }

    [Test]
    public async Task A_file_with_a_link_outside_the_tree_is_kept()
    {
        var top = await MakeDirectoryAsync(Tree.Root, "top");
        var (outside, inside) = (await CreateAsync(Tree.Root, "outside"), await CreateAsync(top, "inside"));
        await OkAsync(Tree.Names.LinkAsync(outside, top, Bytes("planted"), Root));
        await OkAsync(Tree.Names.LinkAsync(inside, top, Bytes("second"), Root));

        var done = await RunAsync(new PermissionJob(top, "/top") { IsRecursive = true, Grants = [BobWrites], Replaces = true });
        Assert.That(done.KeptPaths, Is.EqualTo([new KeptPath("/top/planted", KeptReason.HardLink)]));
        Assert.That((await RightsAsync(outside, Bob), await RightsAsync(inside, Bob)), Is.EqualTo((AccessRights.Read, Writes)));
    }

    [Test]
    public async Task A_Windows_list_keeps_its_other_entries()
    {
        var file = await CreateAsync(Tree.Root, "f");
        AccessControlEntry[] entries =
        [
            new(AceType.AccessAllowed, AceFlags.None, AccessMask.FileAll, WellKnownSids.Administrators),
            new(AceType.AccessAllowed, AceFlags.Inherited, AccessMask.FileAll, WellKnownSids.Everyone),
        ];
        await OkAsync(Tree.Security.SetDescriptorAsync(file, new SecurityDescriptor { Dacl = new AccessControlList(entries) }, Root));

        await RunAsync(new PermissionJob(file, "/f") { Grants = [BobWrites with { Level = AccessLevel.Read }] });
        Assert.That((await RightsAsync(file, Bob), await RightsAsync(file, Alice)), Is.EqualTo((AccessRights.Read, Writes)));
        await RunAsync(new PermissionJob(file, "/f") { Grants = [BobWrites with { Level = null }] });
        Assert.That(
            (await Tree.Security.ReadDescriptorAsync(file)).Descriptor!.Dacl, Is.EqualTo(new AccessControlList(entries[0], entries[1] with { Flags = AceFlags.None })), "It has its own ACL now.");
    }

    [Test]
    public async Task A_Windows_list_stays_closed_to_a_reader_who_is_removed_above_and_added_again([Values] bool isInPrivateFolder)
    {
        var top = await MakeDirectoryAsync(Tree.Root, "top");
        var folder = isInPrivateFolder ? await MakeDirectoryAsync(top, "private") : top;
        var file = await CreateAsync(folder, "f");
        var list = new AccessControlList(new AccessControlEntry(AceType.AccessAllowed, AceFlags.None, AccessMask.FileAll, WellKnownSids.Administrators));
        await OkAsync(Tree.Security.SetDescriptorAsync(file, new SecurityDescriptor { Dacl = list }, Root));
        await RunAsync(new PermissionJob(folder, "/folder") { Grants = [BobWrites], Replaces = true });
        await RunAsync(new PermissionJob(top, "/top") { IsRecursive = true, Grants = [BobWrites with { Level = null }], Readers = [BobWrites.Trustee] });

        await RunAsync(new PermissionJob(folder, "/folder") { IsRecursive = true, Grants = [BobWrites] });

        Assert.That(await RightsAsync(file, Bob), Is.EqualTo(AccessRights.None));
    }

    // A new entry widens the mask, which must not wake what the mask had taken from others.
    [Test]
    public async Task A_grant_to_one_user_changes_nothing_for_others([Range(1, 20)] int seed)
    {
        var (random, file) = (new Random(seed), await CreateAsync(Tree.Root, "f"));
        (PosixTag Tag, uint Id)[] kinds = [(PosixTag.Owner, 0), (PosixTag.User, 5), (PosixTag.OwningGroup, 0), (PosixTag.Group, 6), (PosixTag.Mask, 0), (PosixTag.Others, 0)];
        Assert.That(PosixAcl.TryMake(kinds.Select(kind => new PosixEntry(kind.Tag, (uint)random.Next(8), kind.Id)), out var list));
        await OkAsync(Tree.Security.SetPosixAclsAsync(file, new PosixAclChanges { SetsAccess = true, Access = list }, Root));
        Caller[] others = [new(5, 9), new(7, 6), new(7, (await AttributesAsync(file)).Gid), new(7, 9)];
        var before = await Task.WhenAll(others.Select(other => RightsAsync(file, other)));

        await RunAsync(new PermissionJob(file, "/f") { Grants = [BobWrites] });
        Assert.That(await Task.WhenAll(others.Select(other => RightsAsync(file, other))), Is.EqualTo(before), $"{list}");
        Assert.That(await RightsAsync(file, Bob), Is.EqualTo(Writes));
    }

    private async Task<AccessRights> RightsAsync(InodeId inode, Caller caller) => (await Tree.Security.AccessAsync(inode, Writes, caller)).Granted;

    private async Task<PermissionProgress> RunAsync(PermissionJob job)
    {
        var (run, ended) = (await Tree.Grants.BeginAsync(job, marksUndo: false, [], default))!.Value;
        await ended;
        Assert.That(run.Progress.Outcome, Is.EqualTo(FileStatus.Ok));
        return run.Progress;
    }
}
