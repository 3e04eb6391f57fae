using Gateway.FileSystem.Opens;

namespace Gateway.Tests.FileSystem.Opens;

/// <summary>A client that caches nothing, and so has nothing to answer.</summary>
internal sealed class IdleHolder : IOpenHolder
{
    public bool IsConnected => true;

    public void Recall(CachingRecall recall)
    {
    }

    public void Closed(Open open)
    {
    }
}
