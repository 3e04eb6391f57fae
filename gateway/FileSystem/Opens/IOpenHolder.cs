namespace Gateway.FileSystem.Opens;

/// <summary>
/// The protocol's side of an open, which reaches its client. One holder may have many opens. It is called from any thread, must return
/// quickly and must not throw.
/// </summary>
public interface IOpenHolder
{
    /// <summary>How the names that its client sends are found.</summary>
    NameMatch NameMatch => NameMatch.IgnoreCase;

    /// <summary>
    /// False while the client cannot be reached. A recall then closes the open, unless it is persistent or resilient. Read under the lock
    /// of the file, so it must not take a lock.
    /// </summary>
    bool IsConnected { get; }

    /// <summary>Asks the client to give up caching rights. Called without any lock held.</summary>
    void Recall(CachingRecall recall);

    /// <summary>The file system closed the open itself: the client stayed disconnected, or a restore replaced the file.</summary>
    void Closed(Open open);
}
