using Gateway.Replication.Offline;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>Volumes whose cold trays are coded, on nodes with real disks.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Slow")]
public sealed class CodingTests
{
    [Test]
    public async Task Verify_lists_a_slice_as_unreadable_once_too_few_pieces_are_left()
    {
        await using var volume = await SpreadVolume.StartAsync(5);
        await volume.GrowAsync(5);
        await volume.ProtectAsync("4+1");
        await volume.WriteAsync(1);
        await volume.SettleAsync("4+1");

        await volume.NodeOf("n3").StopAsync();
        Assert.That((await volume.Host.VerifyAsync(null, default)).Unreadable, Is.Empty);
        await volume.NodeOf("n4").StopAsync();
        Assert.That((await volume.Host.VerifyAsync(null, default)).Unreadable, Is.EqualTo(new[] { volume.Written[0].Slice.Id }));
    }

    [Test]
    public async Task Content_from_before_the_layout_is_coded_and_takes_half_the_space()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.WriteAsync(10);
        await TestCluster.UntilAsync(volume.Host.CheckpointAsync, "a checkpoint is among the content");
        await volume.WriteAsync(5);
        await volume.GrowAsync(6);
        await volume.WriteAsync(10);
        await volume.ProtectAsync("4+2");
        await volume.SettleAsync("4+2");
        await volume.UntilNothingIsWastedAsync();

        Assert.That(volume.StoredBytes, Is.InRange(1.5 * volume.ContentBytes, 1.51 * volume.ContentBytes));
        Assert.That(volume.Status.Warnings, Is.EqualTo(new[] { "with 6 hosts, none is left to rebuild 4+2 on when one is lost" }));
        await volume.VerifyAsync();
        volume.Cluster.LoseRows();
        await volume.CheckAsync();
    }

    [TestCase("n0", "n3")]
    [TestCase("n4", "n5")]
    public async Task Everything_is_read_without_two_nodes_and_healed_when_they_return_empty(string first, string second)
    {
        await using var volume = await StartCodedAsync(6, "4+2");
        await volume.NodeOf(first).StopAsync();
        await volume.NodeOf(second).StopAsync();
        await volume.CheckAsync();
        await volume.ReopenAsync();
        foreach (var (slice, bytes) in volume.Written)
        {
            var (offset, part) = (bytes.Length / 4 - 10, new byte[70_000]);
            Assert.That(await volume.Host.Store.ReadSliceAsync(slice, offset, part), Is.EqualTo(StoreOutcome.Ok));
            Assert.That(part.AsSpan().SequenceEqual(bytes.AsSpan(offset, part.Length)));
        }

        await volume.EmptyAsync(first);
        await volume.EmptyAsync(second);
        await volume.VerifyAsync();
        await volume.UntilAsync(() => volume.Status.Survives == 2, "it survives two hosts again");
    }

    [Test]
    public async Task Without_three_of_six_pieces_a_read_is_unavailable_and_with_three_destroyed_it_is_damaged()
    {
        await using var volume = await StartCodedAsync(6, "4+2");
        var (slice, bytes) = volume.Written[0];
        foreach (var node in volume.Cluster.Nodes.Skip(3)) await node.StopAsync();
        Assert.That(await volume.Host.Store.ReadSliceAsync(slice, 0, new byte[bytes.Length]), Is.EqualTo(StoreOutcome.Unavailable));
        await volume.UntilAsync(() => volume.Status.Survives == -1, "the status says so");

        foreach (var node in volume.Cluster.Nodes.Skip(3)) await volume.EmptyAsync(node.Name);
        await TestCluster.UntilAsync(async () => await volume.Host.Store.ReadSliceAsync(slice, 0, new byte[bytes.Length]) == StoreOutcome.Damaged, "it is lost");
        await volume.UntilAsync(() => volume.Status is { Survives: -1, NeedsAbsentNodes: false }, "all nodes answer");
    }

    [Test]
    public async Task A_read_does_not_wait_for_nodes_that_are_said_to_be_lost()
    {
        await using var volume = await StartCodedAsync(6, "4+2");
        var (slice, bytes) = volume.Written[0];
        var stopped = volume.Cluster.Nodes.Skip(3).ToList();
        foreach (var node in stopped) await node.StopAsync();
        await volume.UntilAsync(() => volume.Status.NeedsAbsentNodes, "the status says so");

        foreach (var node in stopped) await volume.LeaveAsync(node.Name, StorageState.Lost);
        await TestCluster.UntilAsync(async () => await volume.Host.Store.ReadSliceAsync(slice, 0, new byte[bytes.Length]) == StoreOutcome.Damaged, "it is lost");
    }

    [Test]
    public async Task Any_four_stopped_nodes_have_the_content_and_three_do_not()
    {
        await using var volume = await StartCodedAsync(6, "4+2");
        var (slice, bytes) = volume.Written[5];
        Tray tray;
        using (var rows = volume.Host.Store.OpenSnapshot()) tray = TrayRows.Find(rows, TrayId.Of(slice.Id))!;
        await volume.Host.StopAsync();
        foreach (var node in volume.Cluster.Nodes) await node.StopAsync();

        var disks = volume.Cluster.Nodes.Select(node => new ReadOnlyDisk(node.DataDirectory)).ToList();
        var nodes = disks.ConvertAll(disk => new OfflineSlices(disk, [], default));
        for (var first = 0; first <= 2; first++)
        {
            var read = new byte[bytes.Length - 1001];
            Assert.That(OfflineShards.TryRead(nodes.GetRange(first, 4), tray, slice, 1001, read));
            Assert.That(read.AsSpan().SequenceEqual(bytes.AsSpan(1001)));
            Assert.That(OfflineShards.TryRead(nodes.GetRange(first, 3), tray, slice, 1001, read), Is.False);
        }

        disks.ForEach(disk => disk.Dispose());
    }

    [TestCase(1)]
    [TestCase(5)]
    public async Task A_flipped_byte_in_a_piece_is_found_by_scrub_and_repaired(int column)
    {
        await using var volume = await StartCodedAsync(6, "4+2");
        var (slice, bytes) = volume.Written[3];
        var node = volume.Host.Owned.NodesOf(slice.Id).Nodes[column];
        var piece = new byte[Pieces.DataBytes(slice, 4) + Pieces.TrailerBytes];
        Pieces.Cut(slice, bytes, 4, column, piece);

        // The end of a piece is in no copy that the node may have had before.
        NodeFiles.FlipInside(volume.NodeOf(node).DataDirectory, piece.AsSpan(^16), "slices-*");
        await volume.Host.ScrubAsync(default);

        await volume.UntilAsync(() => volume.Host.Status.Nodes.Single(other => other.Node == node).DamageRepaired > 0, "it is repaired");
        Assert.That((await volume.Host.VerifyAsync(null, default)).Differences, Is.Empty);
    }

    [Test]
    public async Task Deleted_content_gives_its_pieces_back_and_an_empty_tray_its_row()
    {
        await using var volume = await StartCodedAsync(6, "4+2");
        await volume.FreeAsync(7);
        await volume.UntilAsync(() => volume.StoredBytes < 1.51 * volume.ContentBytes, "the space is back");
        await volume.CheckAsync();

        await volume.FreeAsync(int.MaxValue);
        await volume.UntilAsync(() => volume.StoredBytes == 0 && volume.Status is { IsCurrent: true } status && status.Nodes.All(node => node.Trays == 0), "nothing is left");
    }

    [Test]
    public async Task The_protection_changes_in_every_direction()
    {
        await using var volume = await StartCodedAsync(6, "2+1");
        foreach (var protection in new[] { "2+3", "4+2", "4+1", "4", "2" })
        {
            await volume.ProtectAsync(protection);
            await volume.SettleAsync(protection);
            await volume.UntilNothingIsWastedAsync();
        }

        await volume.VerifyAsync();
        await volume.CheckAsync();
    }

    [Test]
    public async Task Two_lost_nodes_are_rebuilt_on_others()
    {
        await using var volume = await StartCodedAsync(8, "4+2");
        foreach (var node in new[] { "n1", "n6" })
        {
            await volume.NodeOf(node).StopAsync();
            await volume.LeaveAsync(node, StorageState.Lost);
        }

        await volume.UntilAsync(() => volume.Status is { Nodes.Count: 6, Survives: 2, JournalSurvives: 1 }, "both are rebuilt and forgotten");
        await volume.VerifyAsync();
        await volume.CheckAsync();
    }

    [Test]
    public async Task Coding_waits_for_a_full_node_and_loses_nothing()
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        await volume.WriteAsync(10);
        volume["n5"].IsFull = true;
        await volume.ProtectAsync("4+2");
        await volume.UntilAsync(() => volume.Status.Work is { Reason: MoveReason.Code, Waits.Length: > 0 }, "it waits");

        volume["n5"].IsFull = false;
        await volume.SettleAsync("4+2");
        await volume.CheckAsync();
        await volume.UntilNothingIsWastedAsync();
    }

    /// <param name="step">The request to a node at which it happens.</param>
    /// <param name="dies">An old owner is not stopped, and goes on with its move.</param>
    [Test]
    public async Task A_move_survives_a_death_in_each_step([Values("list", "write", "ask", "discard")] string step, [Values("node", "owner", "old owner")] string dies)
    {
        await using var volume = await SpreadVolume.StartAsync(6);
        await volume.GrowAsync(6);
        await volume.WriteAsync(8);
        var (reached, goesOn, hasWritten) = (new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource(), false);
        foreach (var node in volume.Cluster.Nodes)
        {
            volume[node.Name].Before = (request, id) =>
            {
                hasWritten |= request == "write" && IsPiece(id);
                var isReached = request == "discard" ? step == request : IsPiece(id) && step == (request == "list" && hasWritten ? "ask" : request);
                return isReached && reached.TrySetResult(node.Name) ? goesOn.Task : Task.CompletedTask;
            };
        }

        await volume.ProtectAsync("4+2");
        var at = await reached.Task.WaitAsync(TimeSpan.FromSeconds(60));
        if (dies == "owner") await volume.Host.StopAsync();
        if (dies == "old owner") volume.Cluster.LoseRows();
        await (dies == "node" ? volume.EmptyAsync(at) : volume.OpenAsync());
        goesOn.SetResult();

        await volume.SettleAsync("4+2");
        await volume.VerifyAsync();
        await volume.CheckAsync();
        await volume.UntilNothingIsWastedAsync();

        static bool IsPiece(SliceId id) => Shard.Split(id).Number != 0;
    }

    private static async Task<SpreadVolume> StartCodedAsync(int nodes, string protection)
    {
        var volume = await SpreadVolume.StartAsync(nodes);
        await volume.GrowAsync(nodes);
        await volume.WriteAsync(15);
        await volume.ProtectAsync(protection);
        await volume.SettleAsync(protection);
        return volume;
    }
}
