using Gateway.Replication.Disks;

namespace Gateway.Replication.Nodes;

/// <summary>The directories of a node's copies, each named by its volume.</summary>
internal static class VolumeDirectories
{
    /// <summary>Copies that are opened side by side; each reads a journal segment into memory.</summary>
    private const int OpeningsMax = 2;

    /// <summary>Opens all copies; the first failure ends it.</summary>
    /// <param name="root">Where the directories are.</param>
    /// <param name="open">Opens the copy of a volume. Blocks; from several threads.</param>
    /// <exception cref="NodeStartException">One of them is not the directory of a volume.</exception>
    public static Task OpenAsync(string root, Action<Guid> open) => Parallel.ForEachAsync(
        Directory.EnumerateDirectories(root).Select(VolumeOf).ToList(),
        new ParallelOptions { MaxDegreeOfParallelism = OpeningsMax },
        (volume, _) =>
        {
            open(volume);
            return ValueTask.CompletedTask;
        });

    /// <summary>Creates the directory of all volumes if it is missing, and returns its path.</summary>
    /// <exception cref="NodeStartException">The data directory has the layout of an earlier version.</exception>
    public static string CreateRoot(string dataDirectory)
    {
        var root = Path.Combine(dataDirectory, NodeVolumes.VolumesDirectory);
        LinuxDisk.MakeDirectory(root);

        if (File.Exists(Path.Combine(dataDirectory, NodeStateFile.FileName)))
        {
            throw new NodeStartException(
                $"{dataDirectory} was created by an earlier version, which kept one volume there: move its contents "
                + $"to {root}/ID, where ID is the volumeId in the gateway's control.json.");
        }

        return root;
    }

    /// <summary>Deletes the directory of a copy durably.</summary>
    public static void Delete(string directory)
    {
        Directory.Delete(directory, recursive: true);
        using var parent = new LinuxDisk(Path.GetDirectoryName(directory)!);
        parent.SyncDirectory();
    }

    private static Guid VolumeOf(string path) => Guid.TryParseExact(Path.GetFileName(path), "D", out var volume)
        ? volume
        : throw new NodeStartException($"{path} is not the directory of a volume.");
}
