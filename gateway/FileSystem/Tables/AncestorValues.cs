using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// A value for each directory that follows from the value of its parent. The values are kept, so a walk through a deep tree does not climb
/// to the root from each entry. Not thread-safe.
/// </summary>
/// <param name="aboveRoot">The value from which that of the topmost directory follows.</param>
internal sealed class AncestorValues<T>(T aboveRoot)
{
    private readonly Dictionary<ulong, T> _known = [];

    public int Count => _known.Count;

    /// <param name="derive">Gets the value of the parent, and the directory.</param>
    public T Of(IRowReader rows, ulong directory, Func<T, ulong, T> derive)
    {
        var (passed, value, isWhole) = (new Stack<ulong>(), aboveRoot, false);
        foreach (var (number, _) in Ancestors.Of(rows, directory))
        {
            if (_known.TryGetValue(number, out var known))
            {
                (value, isWhole) = (known, true);
                break;
            }

            passed.Push(number);
            isWhole = number == InodeId.RootInode;
        }

        foreach (var number in passed)
        {
            value = derive(value, number);

            // In a cycle of deleted directories, only the value of the first one has seen them all.
            if (isWhole) _known[number] = value;
        }

        return value;
    }
}
