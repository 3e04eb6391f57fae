using Gateway.Protocol.Nfs3;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Checks;

/// <summary>
/// Reads the whole volume as root after each change, and compares it with what the model expects. The model then goes on from what was
/// read, so one fault is not reported for ever.
/// </summary>
internal sealed class TreeCheck(World world, QuotaCheck quotas, ReadCheck reads)
{
    private readonly Dictionary<Nfs3Handle, int> _ids = [];

    public void Run(Tree expected, Violation wrongContent = Violation.Tree, Violation wrongId = Violation.Tree)
    {
        var (before, root) = (world.Present, world.Gateway.Nfs.Root);
        var found = Read(Tree.Empty, "", root, world.Gateway.Nfs.Describe(root));
        foreach (var path in expected.Paths.Union(found.Paths))
        {
            var (wanted, node) = (expected.Find(path), found.Find(path));
            var text = $"{path.Shown()} is {node?.ToString() ?? "missing"}, not {wanted?.ToString() ?? "missing"}";
            if (wanted is null || node is null || !IsLike(node, wanted)) world.Report.Add(wrongContent, text);
            else if (!HasId(node, wanted.Id) && node.Id != wanted.OtherId) world.Report.Add(wrongId, text);
        }

        world.Present = found;
        world.HistoryRules.Follow(before, found);
        quotas.Run(before);
        reads.Sample([.. before.Paths.Union(found.Paths).Where(path => before.Find(path) != found.Find(path))]);
    }

    private static bool IsLike(Node node, Node wanted) =>
        wanted.Mode == Node.Inherited ? node.Content == wanted.Content : node == wanted with { Id = node.Id, OtherId = null };

    private bool HasId(Node node, int id) => id == Node.Any || (id == Node.New ? !world.HistoryRules.Knows(node.Id) : node.Id == id);

    private Tree Read(Tree tree, string path, Nfs3Handle handle, Nfs3Attributes attributes)
    {
        _ids.TryAdd(handle, _ids.Count + 1);
        var node = new Node(_ids[handle], attributes.UserId, attributes.GroupId, attributes.Mode, null);
        if (attributes.Type != Nfs3FileType.Directory) return tree.With(path, node with { Content = world.Gateway.Nfs.Read(handle) });

        return world.Gateway.Nfs.List(handle).OrderBy(entry => entry.Name, StringComparer.Ordinal)
            .Aggregate(tree.With(path, node), (more, entry) => Read(more, $"{path}/{entry.Name}", entry.Handle, entry.Attributes));
    }
}
