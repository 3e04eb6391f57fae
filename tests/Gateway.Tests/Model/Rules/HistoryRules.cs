namespace Gateway.Tests.Model.Rules;

/// <summary>Remembers each node as it last was, and which node last had each name. From that follows who may read the past.</summary>
internal sealed class HistoryRules
{
    private readonly Dictionary<int, (Node Node, int[] Directories)> _last = [];
    private readonly Dictionary<(int Directory, string Name), int> _holders = [];

    /// <summary>The name that a deleted node had when another node took it.</summary>
    private readonly Dictionary<int, (int Directory, string Name)> _replaced = [];

    private readonly HashSet<int> _linked = [];
    private readonly HashSet<(Content Content, int Id)> _contents = [];

    public void Follow(Tree before, Tree present)
    {
        foreach (var path in before.Paths.Where(path => present.Find(path) is not null && !present.PathsOf(before[path].Id).Any()))
            _replaced[before[path].Id] = NameOf(present, path);

        foreach (var paths in present.Paths.GroupBy(path => present[path]))
        {
            var (node, named) = (paths.Key, paths.Where(path => path.Length > 0).ToList());
            _last[node.Id] = (node, [.. named.Select(path => present[path.Parent()].Id)]);
            _replaced.Remove(node.Id);
            if (named.Count > 1) _linked.Add(node.Id);
            if (node.Content is { } content) _contents.Add((content, node.Id));
            foreach (var path in named) _holders[NameOf(present, path)] = node.Id;
        }
    }

    public bool Knows(int id) => _last.ContainsKey(id);

    public bool WasLinked(int id) => _linked.Contains(id);

    /// <summary>The names that a directory has ever had in it.</summary>
    public IEnumerable<string> NamesIn(int directory) => _holders.Keys.Where(key => key.Directory == directory).Select(key => key.Name);

    /// <summary>Whether a person may read a file of the past. Null when both answers are right.</summary>
    /// <param name="entered">The path, at that time, of the directory whose <c>.snapshots</c> is entered.</param>
    /// <param name="mounted">The id of the directory that the client has mounted.</param>
    public bool? Allows(Person person, Tree then, string entered, string path, int mounted)
    {
        if (person.IsRoot) return true;
        if (!then.Reaches(person, entered, path) || !person.May(Person.Read, then[path])) return false;
        if (!StaysOpen(person, then, path, [mounted])) return false;

        // The directories on the way are of the past too. A file with several names has no one directory.
        var all = path.Above(entered).Append(path).SelectMany(one => Heirs(then, one)).ToHashSet();
        for (var count = 0; count != all.Count;)
        {
            // What has replaced an heir under another name may close the past as well.
            count = all.Count;
            all.UnionWith([.. all.Where(_replaced.ContainsKey).Select(id => _holders[_replaced[id]])]);
        }

        return all.All(id => !WasLinked(id) && IsOpen(person, id, [])) ? true : null;
    }

    /// <summary>False when the present closes a file of the past, by the file itself or by its name.</summary>
    /// <param name="reached">Directories that the client is in already, whatever is above them.</param>
    public bool StaysOpen(Person person, Tree then, string path, int[] reached) =>
        Heirs(then, path).All(id => IsOpen(person, id, reached));

    /// <summary>False when a person must not find this content under a name in <c>.snapshots/deleted</c>.</summary>
    public bool AllowsDeleted(Person person, int directory, string name, Content content, int mounted)
    {
        var holder = _holders[(directory, name)];
        return (_last[holder].Node.IsDirectory || IsOpen(person, holder, [mounted]))
            && _contents.Any(had => had.Content.Number == content.Number && IsOpen(person, had.Id, [mounted]));
    }

    public string Explain(Tree then, string path) => $"then {then[path]}; now {string.Join(", ", Heirs(then, path).Select(Explain))}";

    private static (int Directory, string Name) NameOf(Tree tree, string path) => (tree[path.Parent()].Id, path.Name());

    private string Explain(int id) => _last[id].Node + string.Concat(
        _last[id].Directories.Where(above => _last[above].Directories.Length > 0).Select(above => $" in ({Explain(above)})"));

    /// <summary>
    /// The node itself, and what has or last had its name in an heir of its directory. A directory is no heir of a file, nor the reverse:
    /// their modes mean different things.
    /// </summary>
    private IEnumerable<int> Heirs(Tree then, string path)
    {
        var node = then[path];
        if (path.Length == 0) return [node.Id];

        var holders = Heirs(then, path.Parent()).Select(directory => _holders.GetValueOrDefault((directory, path.Name()), node.Id));
        return holders.Prepend(node.Id).Distinct().Where(id => _last[id].Node.IsDirectory == node.IsDirectory);
    }

    private bool IsOpen(Person person, int id, int[] reached)
    {
        var (node, directories) = _last[id];
        return reached.Contains(id) || (person.May(node.IsDirectory ? Person.Search : Person.Read, node)
            && (directories.Length == 0 || directories.Any(above => IsOpen(person, above, reached))));
    }
}
