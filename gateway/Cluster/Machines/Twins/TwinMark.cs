namespace Gateway.Cluster.Machines.Twins;

/// <summary>
/// The file <c>machine/twin</c>: this copy of the machine has yielded to another. That is permanently, because it lacks what the other one
/// has promised and acknowledged since.
/// </summary>
internal static class TwinMark
{
    public const string Advice =
        "switch it off, or join it as a new machine, with another address and an empty data directory; if it is to replace the other "
        + "copy, switch that off, run nasgate machine remove on another machine, and join again";

    /// <summary>Why the machine does not run; null if it has no mark.</summary>
    public static string? Describe(MachineDirectory directory) => File.Exists(FileOf(directory))
        ? "this machine is a copy of one that was running already, so it neither votes nor serves"
        : null;

    /// <exception cref="IOException">The disk is full or broken.</exception>
    public static void Set(MachineDirectory directory, string place) =>
        directory.Replace(FileOf(directory), $"Another copy of this machine was running {place}.\n");

    private static string FileOf(MachineDirectory directory) => Path.Combine(directory.Root, "twin");
}
