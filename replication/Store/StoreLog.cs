using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Store;

internal static partial class StoreLog
{
    [LoggerMessage(4001, LogLevel.Information, "Checkpoint at entry {Index}: {Rows} rows in {Bytes} bytes, with {Deltas} deltas.")]
    public static partial void CheckpointWritten(ILogger logger, ulong index, long rows, long bytes, int deltas);

    [LoggerMessage(
        4002, LogLevel.Warning, "No checkpoint could be written: {Outcome}. The journal keeps growing until a checkpoint succeeds.")]
    public static partial void CheckpointFailed(ILogger logger, StoreOutcome outcome);

    [LoggerMessage(4003, LogLevel.Error, "The volume is stopping: its sequencer failed.")]
    public static partial void SequencerFailed(ILogger logger, Exception failure);

    [LoggerMessage(4004, LogLevel.Warning, "The older checkpoint was deleted to make space for a new one.")]
    public static partial void OlderCheckpointFreed(ILogger logger);
}
