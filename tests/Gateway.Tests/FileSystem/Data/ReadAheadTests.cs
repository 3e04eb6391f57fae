using Gateway.FileSystem;
using Gateway.FileSystem.Data;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem.Data;

/// <summary>A file of 16 slices, of which each read takes one.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ReadAheadTests : HistoryFixture
{
    private const int Slices = 16, SliceBytes = 256 << 10;

    [TestCase("012", 99, ExpectedResult = "")]
    [TestCase("0123", 99, ExpectedResult = "456789ab")]
    [TestCase("1032456", 99, ExpectedResult = "456789abcdef")]
    [TestCase("012345", 2, ExpectedResult = "456789")]
    [TestCase("0f1e2d", 99, ExpectedResult = "")]
    public async Task<string> EachSliceAheadOfASequentialReaderIsAnnouncedOnce(string reads, int acceptedPerRead)
    {
        var file = await CreateAsync(Tree.Root, "f");
        for (var at = 0; at < Slices; at++) await WriteAsync(file, at * SliceBytes, Pattern(at, SliceBytes), WriteStability.FileSync);
        var (announced, room) = (new List<ulong>(), 0);
        var ahead = new ReadAhead(slice =>
        {
            if (room > 0) announced.Add(slice.Id.Sequence);
            return room-- > 0;
        });

        using var rows = Store.OpenSnapshot();
        foreach (var read in reads)
        {
            room = acceptedPerRead;
            ahead.Note(rows, file.Number, Convert.ToInt32($"{read}", Slices) * SliceBytes, SliceBytes, Slices * SliceBytes);
        }

        return string.Concat(announced.Select(sequence => $"{sequence - 1:x}"));
    }
}
