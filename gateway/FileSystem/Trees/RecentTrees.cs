namespace Gateway.FileSystem.Trees;

/// <summary>A cache of the most recently used historical trees, because a client requests the same one repeatedly. Thread-safe.</summary>
/// <param name="countMax">The capacity.</param>
internal sealed class RecentTrees<TKey>(int countMax = 64)
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly OrderedDictionary<TKey, (FileTree Tree, Func<bool> IsOfUse)> _trees = [];

    public FileTree GetOrAdd(TKey key, Func<(FileTree Tree, Func<bool> IsOfUse)> open)
    {
        lock (_gate)
        {
            if (!_trees.Remove(key, out var found) || !found.IsOfUse()) found = open();
            _trees.Add(key, found);
            if (_trees.Count > countMax) _trees.RemoveAt(0);
            return found.Tree;
        }
    }
}
