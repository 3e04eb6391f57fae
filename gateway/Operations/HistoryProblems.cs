using Gateway.FileSystem;

namespace Gateway.Operations;

/// <summary>What several requests about the past of a volume answer when they fail.</summary>
internal static class HistoryProblems
{
    public static string NotKept(string volume) => $"the past of {volume} is not kept; 'nasgate history on' begins to keep it";

    public static string NotChanged(string volume, FileStatus status) => $"the volume {volume} cannot be changed now ({status})";
}
