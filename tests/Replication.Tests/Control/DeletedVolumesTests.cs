using Gateway.Replication.Control;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Control;

/// <summary>What the control plane remembers of volumes that were deleted.</summary>
public sealed class DeletedVolumesTests
{
    private string _directory = null!;
    private EmbeddedControlPlane _control = null!;
    private DeletedVolumes _deleted = null!;

    [SetUp]
    public void SetUp()
    {
        _directory = Directory.CreateTempSubdirectory("deleted-").FullName;
        _control = EmbeddedControlPlane.Open(_directory);
        _deleted = new DeletedVolumes(_control);
    }

    [TearDown]
    public void TearDown()
    {
        _control.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task A_deleted_volume_has_no_record_and_all_its_nodes_are_to_be_told()
    {
        var id = await MakeAsync("more", 1);
        await _control.CompareAndSetAsync("placement/more", 0, "{}", default);
        Assert.That(await _deleted.DeleteAsync("more", default), Is.EqualTo(id));
        Assert.That(await new VolumeRecords(_control).ReadAsync("more", default), Is.Null);
        Assert.That(await _control.ReadAsync("placement/more", default), Is.Null, "a new one goes where it likes");
        Assert.That(await _deleted.DeleteAsync("more", default), Is.Null);

        var known = (await _deleted.ListAsync(default)).Single();
        Assert.That((known.Name, known.Record.VolumeId, known.IsNamed), Is.EqualTo(("more", id, true)));
        Assert.That(known.Left, Is.EqualTo(new[] { "n1", "n2" }));
        await FinishAsync(id);
        Assert.That((await _deleted.ListAsync(default)).Single().IsFinished);
        await _deleted.NotifyAllAsync(id, default);
        Assert.That((await _deleted.ListAsync(default)).Single().Left, Is.EqualTo(new[] { "n1", "n2" }));
    }

    [Test]
    public async Task A_deletion_that_was_cut_off_has_not_happened_or_is_known_to_all()
    {
        var id = await MakeAsync("more", 1);
        await _deleted.DeleteAsync("more", default);

        // As it was before the last step.
        var known = (await _deleted.ListAsync(default)).Single();
        var records = new VolumeRecords(_control);
        var before = await records.CompareAndSetAsync("more", 0, known.Record, default);
        Assert.That(await _deleted.ListAsync(default), Is.Empty);
        Assert.That(await _control.DeleteAsync("volumes/more", before!.Version, default));
        Assert.That((await _deleted.ListAsync(default)).Single().Left, Has.Count.EqualTo(2));

        await MakeAsync("more", 2);
        Assert.That((await _deleted.ListAsync(default)).Single().Record.VolumeId, Is.EqualTo(id), "another one of the name");
    }

    [Test]
    public async Task The_oldest_that_nobody_has_to_hear_of_are_forgotten()
    {
        var first = await MakeAsync("v0", 1);
        await _deleted.DeleteAsync("v0", default);
        for (var number = 1; number <= 100; number++)
        {
            var id = await MakeAsync($"v{number}", (byte)(number + 1));
            await _deleted.DeleteAsync($"v{number}", default);
            if (number > 2) continue;
            await FinishAsync(id);
        }

        var known = await _deleted.ListAsync(default);
        Assert.That(known, Has.Count.EqualTo(100));
        Assert.That(known.Select(one => one.Name), Has.None.EqualTo("v1").And.Some.EqualTo("v2"));
        Assert.That(known.Select(one => one.Record.VolumeId), Has.Some.EqualTo(first));
    }

    private async Task FinishAsync(Guid id)
    {
        await _deleted.NoteUnnamedAsync(id, default);
        foreach (var node in new[] { "n1", "n2" }) await _deleted.NoteNotifiedAsync(id, node, default);
    }

    private async Task<Guid> MakeAsync(string name, byte number)
    {
        var id = new Guid(number, 0, 0, new byte[8]);
        var record = VolumeRecord.Of(id, [new VolumeMember("n1", 0), new VolumeMember("n2", 0)], "test", 2000);
        Assert.That(await new VolumeRecords(_control).CompareAndSetAsync(name, 0, record, default), Is.Not.Null);
        return id;
    }
}
