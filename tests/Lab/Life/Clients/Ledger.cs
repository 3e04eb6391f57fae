using System.Collections.Immutable;

namespace Gateway.Lab.Life.Clients;

/// <summary>What the drive must contain: now, in each snapshot, and at some seconds of the history.</summary>
internal sealed class Ledger(IReadOnlyList<Writer> writers)
{
    private const int SecondsKept = 3;

    private readonly Dictionary<string, ImmutableDictionary<string, byte[]>> _snapshots = [];
    private readonly List<(string Name, ImmutableDictionary<string, byte[]> Files)> _seconds = [];

    public IReadOnlyCollection<string> Snapshots => _snapshots.Keys;

    /// <summary>It is exact while the writers are held.</summary>
    public ImmutableDictionary<string, byte[]> Present => writers.SelectMany(writer => writer.Files).ToImmutableDictionary();

    /// <summary>Null if the content is as expected.</summary>
    public static string? Difference(string path, ReadOnlySpan<byte> expected, ReadOnlySpan<byte> found) => found.SequenceEqual(expected)
        ? null
        : $"{path} has {found.Length} bytes of {expected.Length}, which are right up to {found.CommonPrefixLength(expected)}";

    public void AddSnapshot(string name) => _snapshots.Add(name, Present);

    public void RemoveSnapshot(string name) => _snapshots.Remove(name);

    /// <summary>The oldest second always stays, because the history is discarded from that end.</summary>
    /// <param name="name">As in <c>.snapshots</c>.</param>
    public void AddSecond(string name)
    {
        _seconds.Add((name, Present.RemoveRange(writers.SelectMany(writer => writer.Excluded ?? []))));
        if (_seconds.Count > SecondsKept) _seconds.RemoveAt(1);
    }

    public void ForgetHistory() => _seconds.Clear();

    /// <summary>Reads everything, and returns what is not as acknowledged. The writers must be held.</summary>
    public List<string> Compare(NfsDrive drive, CancellationToken stop) =>
    [
        .. Compare(drive, "", Present, stop),
        .. _snapshots.SelectMany(snapshot => Compare(drive, $".snapshots/{snapshot.Key}/", snapshot.Value, stop)),
        .. _seconds.SelectMany(second => Compare(drive, $".snapshots/{second.Name}/", second.Files, stop)),
    ];

    private List<string> Compare(NfsDrive drive, string view, ImmutableDictionary<string, byte[]> files, CancellationToken stop)
    {
        List<string?> wrong = [];
        try
        {
            var found = writers.SelectMany(writer => drive.List(view + writer.Directory, stop).Select(name => $"{writer.Directory}/{name}")).ToList();
            wrong.AddRange(found.Except(files.Keys).Select(path => $"{view}{path} should not exist"));
            wrong.AddRange(files.Keys.Except(found).Select(path => $"{view}{path} is missing"));
            foreach (var path in found.Intersect(files.Keys)) wrong.Add(Difference(view + path, files[path], drive.Read(view + path, stop)));
        }
        catch (DriveException error)
        {
            wrong.Add(error.Message);
        }

        return [.. wrong.OfType<string>()];
    }
}
