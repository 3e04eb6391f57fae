namespace Gateway.FileSystem.Opens;

/// <summary>Holds the persistent opens of an earlier epoch until a protocol adopts them, or they time out.</summary>
internal sealed class AbsentHolder : IOpenHolder
{
    public static AbsentHolder Instance { get; } = new();

    public bool IsConnected => false;

    public void Recall(CachingRecall recall)
    {
    }

    public void Closed(Open open)
    {
    }
}
