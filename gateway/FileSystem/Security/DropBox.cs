namespace Gateway.FileSystem.Security;

/// <summary>
/// Limits a client to adding files. It keeps its rights on what it has created, because scanners reopen, rename and delete their
/// temporary files. All guests have one uid, so the owner of a file cannot tell whose it is.
/// </summary>
/// <remarks>One for each connection to a share. Thread-safe.</remarks>
internal sealed class DropBox
{
    /// <summary>Beyond so many, the oldest file counts as that of another client.</summary>
    public const int OwnMax = 1000;

    /// <summary>Enough to see that a name is taken.</summary>
    private const AccessMask OnFiles = AccessMask.ReadAttributes | AccessMask.ReadControl | AccessMask.Synchronize;

    private const AccessMask OnDirectories = OnFiles | AccessMask.ReadData | AccessMask.WriteData | AccessMask.AppendData
        | AccessMask.Execute | AccessMask.ReadExtendedAttributes;

    private readonly Lock _gate = new();
    private readonly SortedSet<ulong> _own = [];

    public void Add(ulong inode)
    {
        lock (_gate)
        {
            if (_own.Count == OwnMax) _own.Remove(_own.Min);
            _own.Add(inode);
        }
    }

    /// <summary>True for what a listing has.</summary>
    public bool Shows(ulong inode, InodeType type) => type == InodeType.Directory || IsOwn(inode);

    /// <summary>The most that the client may have on an inode.</summary>
    /// <param name="isDirectory">False for a stream of a directory.</param>
    public AccessMask RightsOn(ulong inode, bool isDirectory) => IsOwn(inode) ? AccessMask.FileAll : isDirectory ? OnDirectories : OnFiles;

    private bool IsOwn(ulong inode)
    {
        lock (_gate) return _own.Contains(inode);
    }
}
