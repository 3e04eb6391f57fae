using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>A <see cref="RecordedReply"/> whose protocol has rows of its own for it, and recognizes retries before they get here.</summary>
internal interface ISelfRecording
{
    /// <summary>Is called in the mutation, if that has succeeded.</summary>
    void Record(MutationContext rows, ChangeResult result);
}
