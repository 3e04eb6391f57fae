using System.Text.Json;
using Gateway.Cluster.Records;

namespace Gateway.Cluster.Machines;

/// <summary>
/// The file <c>nodes.json</c>: the nodes of a machine that continues alone after <c>recover</c>, if they keep their names. The rows of a
/// spread volume name its nodes, so under the name of its slot a node would be taken for another one (layout.md §11).
/// A restore writes it if the machine has another number of nodes than usual.
/// </summary>
internal static class KeptNodes
{
    /// <summary>Can be repeated.</summary>
    /// <param name="nodes">Null if the nodes have the names of their slots.</param>
    /// <exception cref="IOException">The disk is full or broken.</exception>
    public static void Write(string data, IReadOnlyList<MachineNode>? nodes)
    {
        var file = FileIn(data);
        if (nodes is null && !File.Exists(file)) return;

        File.Delete(nodes is null ? file : file + ".new");
        if (nodes is not null)
        {
            var text = ClusterJson.Write([.. nodes], MachineJson.Default.ListMachineNode) + "\n";
            NewFile.Write(file + ".new", text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            File.Move(file + ".new", file, overwrite: true);
        }

        MachineDirectory.Sync(data);
    }

    /// <summary>Null if the nodes have the names of their slots.</summary>
    /// <exception cref="StartException">The file cannot be read.</exception>
    public static IReadOnlyList<MachineNode>? Read(string data)
    {
        var file = FileIn(data);
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize(File.ReadAllText(file), MachineJson.Default.ListMachineNode) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new StartException($"{file} cannot be read: {error.Message}", error);
        }
    }

    /// <summary>The node with its kept name. A new one gets the name of its slot, unless a kept node has that.</summary>
    public static MachineNode Named(MachineNode node, IReadOnlyList<MachineNode> kept) => node with
    {
        Name = kept.FirstOrDefault(known => known.Slot == node.Slot)?.Name
            ?? Enumerable.Range(1, kept.Count + 1).Select(number => number == 1 ? node.Name : $"{node.Name}-{number}")
                .First(name => kept.All(known => known.Name != name)),
    };

    private static string FileIn(string data) => Path.Combine(data, "nodes.json");
}
