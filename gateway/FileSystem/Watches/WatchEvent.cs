using System.Text;

namespace Gateway.FileSystem.Watches;

/// <summary>One change below a watched directory, with its path relative to that directory.</summary>
public readonly record struct WatchEvent(WatchAction Action, IReadOnlyList<ReadOnlyMemory<byte>> Path)
{
    private const int HeadBytes = 12;
    private const int Alignment = 4;

    /// <summary>The name of the stream that changed, which follows the file name; otherwise empty.</summary>
    public ReadOnlyMemory<byte> Stream { get; init; }

    /// <summary>The padded size of its FILE_NOTIFY_INFORMATION (MS-FSCC 2.7.1).</summary>
    public int Bytes
    {
        get
        {
            var characters = Path.Count - 1;
            foreach (var name in Path) characters += Encoding.UTF8.GetCharCount(name.Span);
            if (!Stream.IsEmpty) characters += 1 + Encoding.UTF8.GetCharCount(Stream.Span);
            return (HeadBytes + (2 * characters) + Alignment - 1) & ~(Alignment - 1);
        }
    }

    public bool IsSameAs(in WatchEvent other)
    {
        if (Action != other.Action || Path.Count != other.Path.Count || !Stream.Span.SequenceEqual(other.Stream.Span))
            return false;
        for (var i = 0; i < Path.Count; i++)
        {
            if (!Path[i].Span.SequenceEqual(other.Path[i].Span)) return false;
        }

        return true;
    }
}
