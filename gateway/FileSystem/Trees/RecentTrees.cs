namespace Gateway.FileSystem.Trees;

/// <summary>The file systems of the past that were used last. A client asks for the same one again and again. Thread-safe.</summary>
/// <param name="countMax">So many are kept.</param>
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
