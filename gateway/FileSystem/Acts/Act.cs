using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Acts;

/// <summary>Something that somebody did to a file, or was refused.</summary>
/// <param name="To">The new name of a rename.</param>
internal readonly record struct Act(ActKind Kind, Origin Origin, uint Uid, ActPath Path, ActPath To, FileStatus Status);

/// <summary>A path whose text is made later, when no client waits for it.</summary>
internal readonly record struct ActPath(string? Directory, byte[]? Name = null)
{
    public string? ToText() => Directory is null ? null : NodePath.Join(Directory, Name);
}

/// <summary>What a mutation is about: a node, or a name in that directory.</summary>
internal readonly record struct ActSubject(ActKind Kind, NodeId Node, byte[]? Name = null, NodeId To = default, byte[]? ToName = null);

internal enum ActKind
{
    Create,
    Remove,
    Rename,
    Link,
    Write,
    Truncate,

    /// <summary>The mode, the owner or an access list was set.</summary>
    Permit,
    Read,
}

/// <summary>Hears the acts of one volume.</summary>
internal abstract class ActListener
{
    public abstract bool WantsReads { get; }

    /// <summary>Any thread. Must not block nor throw.</summary>
    public abstract void OnAct(in Act act);
}
