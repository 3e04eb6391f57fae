using Gateway.FileSystem.History;
using Gateway.Protocol.Nfs3;
using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Checks;

/// <summary>Lets people read files, now and in the past, and compares what they get with what they may get.</summary>
internal sealed class ReadCheck(World world)
{
    private const int HistoryReadsPerChange = 6;

    /// <summary>NFS handles of the past that people got while they were allowed to. A client keeps them as long as it likes.</summary>
    private readonly List<Held> _held = [];

    private Random Random => world.Random;

    /// <param name="changed">The paths that the last step has changed. Most reads go there.</param>
    public void Sample(IReadOnlyList<string> changed)
    {
        if (Random.Pick(world.Present.Files, changed.Contains) is { } file) ReadPresent(Random.Pick(world.AccessesTo(file))!, file);
        for (var count = 0; count < HistoryReadsPerChange; count++)
        {
            if (Random.Pick(world.Past, one => one.Tree.Files.Any(path => IsTouched(one, path))) is not { } past) break;
            if (Random.Pick(past.Tree.Files, path => IsTouched(past, path)) is { } path)
                ReadHistory(Random.Pick(world.AccessesTo(path), access => !access.Person.IsRoot)!, past, path);
        }

        if (Random.Pick(_held, one => IsTouched(one.Past, one.Path)) is { } held) ReadHeld(held);
        ReadDeleted(Random.Pick(world.Present.Directories, path => changed.Any(name => name.Length > 0 && name.Parent() == path))!);

        bool IsTouched(HistoryTree past, string path) =>
            changed.Any(name => path.IsWithin(name) || world.Present.Find(name)?.Id == past.Tree[path].Id);
    }

    /// <summary>Everybody reads each file of each snapshot.</summary>
    public void ReadSnapshots()
    {
        foreach (var past in world.Past.Where(past => past.IsSnapshot))
        {
            foreach (var (path, person) in past.Tree.Files.SelectMany(path => Person.All.Select(person => (path, person))))
                ReadHistory(Random.Pick(world.Gateway.Accesses.Where(access => access.Person == person))!, past, path);
        }
    }

    private void ReadPresent(Access access, string path)
    {
        var (node, what) = (world.Present[path], $"{access} reads {path}");
        var may = world.Present.Reaches(access.Person, access.Top, path) && access.Person.May(Person.Read, node);
        Content content = default;
        var refused = RefusedException.Catch(() => content = access.Client.Read(path));
        if (may ? content != node.Content : refused?.Refusal != Refusal.Denied)
            world.Report.Add(Violation.Permission, $"{what}, which is {node}: {refused?.Message ?? content.ToString()}");
    }

    private void ReadHistory(Access access, HistoryTree past, string path)
    {
        // Any directory that was above the file, wherever it is now. The API always begins at the root.
        var then = past.Tree;
        var entries = path.Above().SelectMany(above => world.Present.PathsOf(then[above].Id).Select(now => new Entry(above, now)));
        if (Random.Pick(entries.Where(one => access.IsApi ? one.Now.Length == 0 : one.Now.IsWithin(access.Top))) is not { } entry) return;

        var may = world.Present.Reaches(access.Person, access.Top, entry.Now + "/.snapshots")
            ? world.HistoryRules.Allows(access.Person, then, entry.Then, path, world.Present[access.Top].Id)
            : false;
        var (name, read) = ChooseSpelling(access, past, entry, path[entry.Then.Length..]);
        Content content = default;
        var refused = RefusedException.Catch(() => content = read());
        var kind = refused is not null ? JudgeRefusal(refused, may, past)
            : may == false ? Violation.HistoryOpen
            : content != then[path].Content ? Violation.HistoryContent
            : null;
        var outcome = refused?.Message ?? content.ToString();
        if (kind is not null) world.Report.Add(kind.Value, $"{access} reads {name}: {outcome}; {world.HistoryRules.Explain(then, path)}");
        if (refused is null && entry.Then.Length == 0) Hold(access, name, past, path);
    }

    private void Hold(Access access, string name, HistoryTree past, string path)
    {
        // A handle has no name, so it says nothing about which of several was used.
        if (access is not { Client: NfsMount nfs, Person.IsRoot: false } || world.HistoryRules.WasLinked(past.Tree[path].Id)) return;
        if (world.Gateway.Accesses.Contains(access))
            RefusedException.Catch(() => _held.Add(new Held(access.Name, nfs.Find(name), past, path)));
    }

    private Violation? JudgeRefusal(RefusedException refused, bool? may, HistoryTree past) => refused.Refusal switch
    {
        Refusal.Missing when !past.IsSnapshot && world.MayForgetTimes => null,
        Refusal.Denied or Refusal.Missing when may != true => null,
        _ => Violation.HistoryClosed,
    };

    private (string Name, Func<Content> Read) ChooseSpelling(Access access, HistoryTree past, Entry entry, string rest)
    {
        if (Random.Chance(50) && access.Client is SmbMount && entry.Now.Length == 0 && past.Second is { } second)
        {
            var token = $"/{TimeName.FormatToken(second)}{rest}";
            return (token, () => access.Client.Read(token));
        }

        return ($"{entry.Now}/.snapshots/{past.Name}{rest}", () => access.Client.Read(entry.Now, past.Name, rest));
    }

    private void ReadHeld(Held held)
    {
        var (access, then) = (world.Gateway.Accesses.Single(access => access.Name == held.Access), held.Past.Tree);
        Content content = default;
        if (RefusedException.Catch(() => content = ((NfsMount)access.Client).Read(held.Handle)) is not null) return;

        // As in the present, a handle does not pass the directories again through which it was found.
        int[] reached = [.. held.Path.Above().Select(above => then[above].Id)];
        var text = $"{access} reads {content} by a handle of {held.Path} at {held.Past.Name}; {world.HistoryRules.Explain(then, held.Path)}";
        if (!world.HistoryRules.StaysOpen(access.Person, then, held.Path, reached)) world.Report.Add(Violation.HistoryOpen, text);
        else if (content != then[held.Path].Content && world.Past.Contains(held.Past)) world.Report.Add(Violation.HistoryContent, text);
    }

    private void ReadDeleted(string directory)
    {
        var (present, id) = (world.Present, world.Present[directory].Id);
        if (Random.Pick(world.HistoryRules.NamesIn(id).Where(name => present.Find($"{directory}/{name}") is null)) is not { } name) return;

        var access = Random.Pick(world.AccessesTo(directory).Where(access => !access.IsApi && !access.Person.IsRoot))!;
        Content content = default;
        if (RefusedException.Catch(() => content = access.Client.Read(directory, "deleted", "/" + name)) is null
            && !world.HistoryRules.AllowsDeleted(access.Person, id, name, content, present[access.Top].Id))
        {
            world.Report.Add(Violation.HistoryOpen, $"{access} reads {directory}/.snapshots/deleted/{name}: {content}");
        }
    }

    /// <summary>The paths of the directory whose <c>.snapshots</c> is entered.</summary>
    private sealed record Entry(string Then, string Now);

    private sealed record Held(string Access, Nfs3Handle Handle, HistoryTree Past, string Path);
}
