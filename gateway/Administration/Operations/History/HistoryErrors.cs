using Gateway.FileSystem;

namespace Gateway.Administration.Operations.History;

/// <summary>Errors that the operations on history, snapshots and restores share.</summary>
internal static class HistoryErrors
{
    public static OperationException Disabled(string volume) =>
        OperationException.Conflict($"history is off for volume {volume}; enable it with 'nasgate history on'");

    public static void RequireChanged(string volume, FileStatus status)
    {
        if (status != FileStatus.Ok)
            throw new OperationException(FileErrors.CodeOf(status), $"volume {volume} cannot be changed now ({status})");
    }
}
