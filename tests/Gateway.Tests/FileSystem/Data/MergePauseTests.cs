using Gateway.FileSystem;
using Gateway.Replication.Slices;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem.Data;

/// <summary>A large merge goes in bursts, so that the nodes can drop what it has replaced.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class MergePauseTests : HistoryFixture
{
    private const int Block = 4096, Part = 32 << 10, Slice = SliceLimits.BytesMax;

    private readonly byte[] _content = Pattern(1, 3 * Slice);
    private InodeId _file;

    protected override FileTreeOptions Options => base.Options with { MergeBurstBytesMin = Slice / 2, SettleBytes = 1 };

    // The file is in parts, none of them inline, and has earned one merge. Its first burst is done.
    [SetUp]
    public async Task BeginMerge()
    {
        _file = await CreateAsync(Tree.Root, "f");
        foreach (var first in (int[])[0, Part])
        {
            for (var at = first; at < _content.Length; at += 2 * Part) await WriteAsync(_file, at, _content[at..(at + Part)]);
            await Tree.RunBackgroundRoundAsync();
        }

        await WriteAsync(_file, 0, _content[..Block]);
        Assert.That(await CountMergedAfterAsync(3), Is.EqualTo(1));
    }

    [Test]
    public async Task EachPauseIsFollowedByOneBurst()
    {
        Assert.That(await CountMergedAfterAsync(5), Is.EqualTo(1));
        Assert.That(await CountMergedAfterAsync(1), Is.EqualTo(2));
        Assert.That(await CountMergedAfterAsync(1), Is.EqualTo(2));
        Assert.That(await CountMergedAfterAsync(5), Is.EqualTo(3));
        await CheckContentAsync(_file, _content);
    }

    [Test]
    public async Task InlineDataMovesDuringAPause()
    {
        _content[^1]++;
        await WriteAsync(_file, _content.Length - Block, _content[^Block..]);

        Assert.That(await CountMergedAfterAsync(3), Is.EqualTo(1));
        Assert.That(ExtentsOf(_file).Where(extent => extent.IsInline), Is.Empty);
        for (var burst = 0; burst < 3; burst++) await CountMergedAfterAsync(6);
        await CheckContentAsync(_file, _content);
    }

    [Test]
    public async Task WhatIsWrittenBehindAPausedMergeIsMergedAfterIt()
    {
        for (var at = 0; at < 32 * Block; at += 2 * Block) await WriteAsync(_file, at, _content[at..(at + Block)]);
        await CountMergedAfterAsync(3);
        Assert.That(ExtentsOf(_file).Count(extent => extent.End <= Slice), Is.EqualTo(32));

        for (var burst = 0; burst < 3; burst++) await CountMergedAfterAsync(6);

        Assert.That(ExtentsOf(_file).Count(extent => extent.End <= Slice), Is.EqualTo(2));
        await CheckContentAsync(_file, _content);
    }

    [Test]
    public async Task ARemovedFileEndsItsMerge()
    {
        await Tree.Names.RemoveAsync(Tree.Root, "f"u8, Root);
        var stored = Store.Slices.StoredBytes;

        await CountMergedAfterAsync(6);

        Assert.That(Store.Slices.StoredBytes, Is.EqualTo(stored));
    }

    private async Task<int> CountMergedAfterAsync(int seconds)
    {
        Advance(seconds);
        await Tree.RunBackgroundRoundAsync();
        return ExtentsOf(_file).Count(extent => extent.Length > Slice / 2);
    }
}
