using System.Collections.Immutable;

namespace Gateway.Tests.Model.Office;

/// <summary>A file or folder. No name is used twice, so the name stands for it wherever it is moved.</summary>
/// <param name="Parent">Null for the folder of a share.</param>
/// <param name="Own">Null if it follows its parent.</param>
internal sealed record Item(string Name, string? Parent, bool IsFolder, AccessList? Own = null)
{
    /// <summary>The user who made it, and may still own it.</summary>
    public string? Maker { get; init; }

    public bool IsDeleted { get; init; }

    /// <summary>The plan before each time that it was deleted.</summary>
    public ImmutableList<Plan> Deletions { get; init; } = [];

    /// <summary>It was copied with a mode, or made in such a folder. So it may be undecided, and pass no list on.</summary>
    public bool IsCopied { get; init; }

    /// <summary>It has the permissions of an earlier time or place, so only the lists above it are certain.</summary>
    public bool IsUncertain { get; init; }

    /// <summary>It was restored while it did not follow its parent. That list still restricts the versions before the restore.</summary>
    public bool HasEarlierList { get; init; }
}

/// <summary>What the administrator meant, at one time. It knows no ACLs, modes or owners.</summary>
internal sealed record Plan(ImmutableSortedDictionary<string, Item> Items)
{
    public static Plan Empty { get; } = new(ImmutableSortedDictionary.Create<string, Item>(StringComparer.Ordinal));

    public IEnumerable<Item> Present => Items.Values.Where(item => !item.IsDeleted);

    public IEnumerable<Item> Folders => Present.Where(item => item.IsFolder);

    public IEnumerable<Item> Files => Present.Where(item => !item.IsFolder);

    public IEnumerable<Item> Tops => Present.Where(item => item.Parent is null);

    public Plan With(Item item) => new(Items.SetItem(item.Name, item));

    /// <summary>The item itself, and then the folders above it.</summary>
    public IEnumerable<Item> Line(Item item)
    {
        for (var one = item; one is not null; one = one.Parent is null ? null : Items[one.Parent]) yield return one;
    }

    public string PathOf(Item item) => string.Concat(Line(item).Reverse().Select(one => "/" + one.Name));

    public Item TopOf(Item item) => Line(item).Last();

    public AccessList ListOf(Item item) => Line(item).First(one => one.Own is not null).Own!;

    /// <summary>What is in a folder, at any depth.</summary>
    public List<Item> Below(Item folder) => [.. Present.Where(item => Line(item).Skip(1).Any(one => one.Name == folder.Name))];

    /// <summary>The least and the most that a member may do. They differ for an owner, who may use what the share allows.</summary>
    public (Level Least, Level Most) RangeOf(Member member, Item item)
    {
        var limit = TopOf(item).Own!.LevelOf(member);
        var ranges = Line(item).Select(RangeByList).ToList();
        return (Reach(ranges.ConvertAll(range => range.Least)), Reach(ranges.ConvertAll(range => range.Most)));

        Level Reach(List<Level> levels) => levels.Contains(Level.None) ? Level.None : levels[0] < limit ? levels[0] : limit;

        (Level Least, Level Most) RangeByList(Item one)
        {
            var level = ListOf(one).LevelOf(member);
            return IsUncertain(one) || one.IsDeleted ? (Level.None, Level.Write) : (level, one.Maker == member.Name ? Level.Write : level);
        }
    }

    /// <summary>The last permissions of a deleted file count for its earlier versions, also after a restore.</summary>
    public (Level Least, Level Most) RangeWhenDeleted(Member member, Item old)
    {
        if (Items[old.Name].Deletions.ElementAtOrDefault(old.Deletions.Count) is not { } last) return (Level.Write, Level.Write);

        // The folders above it may have been opened since, and only an own list is certain to have stayed.
        var file = last.Items[old.Name];
        var isClosed = file is { Own: { } own, IsUncertain: false } && own.LevelOf(member) == Level.None && file.Maker != member.Name;
        return (last.RangeOf(member, file).Least, isClosed ? Level.None : Level.Write);
    }

    public Plan Deleted(Item file) => With(file with { IsDeleted = true, Deletions = file.Deletions.Add(this) });

    /// <summary>A change of one entry with <c>--recursive</c>.</summary>
    public Plan Changed(Item top, string name, Level? level) => Below(top).Where(item => item.Own is not null).Aggregate(
        Decided(top).With(top with { Own = ListOf(top).With(name, level), IsUncertain = IsUncertain(top) }),
        (plan, item) => plan.With(item with { Own = item.Own!.Narrowed(name, level) }));

    /// <summary>A change with <c>--replace --recursive</c>. Root gets a folder.</summary>
    public Plan Replaced(Item top, AccessList list) => Below(top).Aggregate(
        With(top with { Own = list, IsUncertain = false, IsCopied = false, Maker = top.IsFolder ? null : top.Maker }),
        (plan, item) => plan.With(item with { Own = null, IsUncertain = false, IsCopied = false }));

    /// <summary>A move passes no list to what is undecided. A closed mode stays closed in a folder that has readers.</summary>
    public Plan Moved(Item item, Item target)
    {
        var hasReaders = !target.IsCopied && !IsUncertain(target) && ListOf(target).Entries.Values.Any(level => level > Level.None);
        var keepsOld = item.Own is null ? item.IsCopied || target.IsCopied : item.IsCopied && !hasReaders;
        return With(item with { Parent = target.Name, IsUncertain = item.IsUncertain || keepsOld });
    }

    /// <summary>A copied file has missed the changes that were made while it was deleted.</summary>
    public Plan Restored(Item file, bool byAdministrator) => With(file with
    {
        IsDeleted = false,
        IsUncertain = file.IsUncertain || byAdministrator || (file.IsDeleted && file is { IsCopied: true, Own: null } or { HasEarlierList: true }),
        HasEarlierList = file is not { HasEarlierList: false, Own: null, IsCopied: false, IsUncertain: false },
    });

    // The copied files that a change reaches follow from then on.
    private Plan Decided(Item top) => Below(top)
        .Where(item => !item.IsFolder && Line(item).TakeWhile(one => one.Name != top.Name).All(one => one is { Own: null, IsUncertain: false }))
        .Aggregate(this, (plan, file) => plan.With(file with { IsCopied = false }));

    private bool IsUncertain(Item item) => Line(item).First(one => one.IsUncertain || one.Own is not null).IsUncertain;
}
