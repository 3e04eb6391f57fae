using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>A directory of the volume whose entries are being copied.</summary>
internal sealed class DirectoryCopy(DirectoryCopy? parent, byte[] name, ulong number, SafeFileHandle handle)
{
    /// <summary>Null for the root.</summary>
    public DirectoryCopy? Parent { get; } = parent;

    public byte[] Name { get; } = name;

    public ulong Number { get; } = number;

    /// <summary>Its counterpart in the target.</summary>
    public SafeFileHandle Handle { get; } = handle;

    public int Depth { get; } = parent is null ? 0 : parent.Depth + 1;

    /// <summary>The path of an entry in the volume, for messages.</summary>
    public string PathOf(byte[] entry)
    {
        var names = new Stack<byte[]>([entry]);
        for (var at = this; at.Parent is not null; at = at.Parent) names.Push(at.Name);
        return string.Concat(names.Select(one => $"/{Encoding.UTF8.GetString(one)}"));
    }
}
