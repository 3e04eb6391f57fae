using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Office;

/// <summary>Accounts, shares and lists. Each step returns the items that it may have affected.</summary>
internal sealed class AdministratorSteps(Office office, AccessCheck check)
{
    private const string Volume = ApiSession.Volume;
    private const int FirstGid = 300;

    private uint _uid = 2000;

    private Random Random => office.Random;

    private Plan Plan => office.Plan;

    public void AddGroups()
    {
        foreach (var (at, name) in AccessList.Groups.Index()) office.Order("POST groups", new { name, gid = FirstGid + at });
    }

    public List<Item> Hire()
    {
        if (office.Desks.Count == 5) return [];

        var member = new Member(office.NewName("user"), ++_uid) { Groups = PickGroups() };
        office.Report.Step($"user add {member} in {string.Join(',', member.Groups)}");
        office.Order("POST users", new { member.Name, TestGateway.Password, member.Uid, groups = GidsOf(member) });
        office.Desks.Add(new Desk(office.Gateway, member));
        return [.. Plan.Present];
    }

    public List<Item> Regroup()
    {
        var desk = Random.Pick(office.Desks)!;
        desk.Member.Groups = PickGroups();
        office.Report.Step($"user set {desk.Member} in {string.Join(',', desk.Member.Groups)}");
        office.Order($"PATCH users/{desk.Member}", new { groups = GidsOf(desk.Member) });
        check.AwaitSessions(desk);
        return [];
    }

    public List<Item> Dismiss()
    {
        if (office.Desks.Count <= 2) return [];

        using var desk = Random.Pick(office.Desks)!;
        office.Report.Step($"user remove {desk.Member}");
        office.Order($"DELETE users/{desk.Member}");
        office.Desks.Remove(desk);
        if (!Patience.Until(() => IsRefused(() => desk.Api.Ask("GET account/folders")) && IsRefused(() => desk.OverSmb(smb => smb.Touch("/", writes: false)))))
            office.Report.Add(Violation.Session, $"{desk.Member} is still logged on");
        return [];

        static bool IsRefused(Action call)
        {
            try
            {
                return RefusedException.Catch(call) is not null;
            }
            catch (IOException)
            {
                return true;
            }
        }
    }

    /// <summary>A new share, or one that was removed, on its old folder.</summary>
    public List<Item> AddShare()
    {
        var old = Random.Pick(Plan.Tops.Where(top => !office.Shares.ContainsKey(top.Name)));
        if (old is null && Plan.Tops.Count() >= 3) return [];

        var (top, list) = (old ?? new Item(office.NewName("Share"), null, IsFolder: true), PickList());
        var share = new { top.Name, directory = old is null ? "" : top.Name };
        var request = new { share, write = list.NamesWith(Level.Write), read = list.NamesWith(Level.Read) };
        office.Report.Step($"share add {top.Name} {list}");
        if (old is not null) CheckWarning($"POST {Volume}/shares/preview", request, old);
        office.Order($"POST {Volume}/shares", request);
        (office.Plan, office.Shares[top.Name]) = (Plan.With(top).Replaced(top, list), Level.None);
        return Finish(top);
    }

    /// <summary>Root copies a folder from a Samba server, with its modes, and its share is imported.</summary>
    public List<Item> Import()
    {
        if (Plan.Tops.Count() >= 4) return [];

        var (name, there) = (office.NewName("Share"), PickList().With(AccessList.Everyone, null));
        var writers = there.NamesWith(Level.Write);

        // Samba lets a user write who is on the write list by any name.
        var list = office.Desks.Select(desk => desk.Member).Where(one => there.Entries.ContainsKey(one.Name) && one.Groups.Any(writers.Contains))
            .Aggregate(there, (all, one) => all.With(one.Name, Level.Write));
        var (top, closed) = (new Item(name, null, IsFolder: true, list), new Item(office.NewName("folder"), name, IsFolder: true, AccessList.Empty));
        Item[] items = [top, closed, new(office.NewName("file"), name, IsFolder: false), new(office.NewName("file"), name, IsFolder: false, AccessList.Empty)];
        office.Report.Step($"import {name} {there} with {string.Join(", ", items.Skip(1).Select(item => item.Name))}");
        Copy(items);

        var smbConf = $"[{name}]\npath = /srv/{name}\nvalid users = {Spell(there.Entries.Keys)}\nwrite list = {Spell(writers)}\n";
        office.Order($"POST {Volume}/import", new { smbConf, root = "/srv" });
        office.Shares[name] = Level.None;
        return Finish(top);

        static string Spell(IEnumerable<string> names) => string.Join(' ', names.Select(one => AccessList.Groups.Contains(one) ? "@" + one : one));
    }

    public List<Item> RemoveShare()
    {
        if (Random.Pick(Plan.Tops.Where(top => office.Shares.ContainsKey(top.Name))) is not { } top) return [];

        office.Report.Step($"share remove {top.Name}");
        office.Order($"DELETE shares/{top.Name}");
        office.Shares.Remove(top.Name);
        return Plan.Below(top);
    }

    public List<Item> AdmitGuests()
    {
        if (Random.Pick(Plan.Tops.Where(top => office.Shares.ContainsKey(top.Name))) is not { } top) return [];

        var level = (Level)Random.Next(3);
        office.Order($"PATCH shares/{top.Name}", new { guest = level == Level.Read, guestWrite = level == Level.Write, readOnly = false });
        office.Shares[top.Name] = level;
        office.WriteOnly.Remove(top.Name);
        return Change(top, Member.Guest.Name, level == Level.None ? null : level);
    }

    public List<Item> AdmitScanner()
    {
        if (Random.Pick(Plan.Tops.Where(top => office.Shares.ContainsKey(top.Name))) is not { } top) return [];

        office.Report.Step($"share set {top.Name} --guests write-only");
        var share = new { guest = false, guestWrite = false, guestWriteOnly = true, readOnly = false };
        if (!TryOrder($"PATCH shares/{top.Name}", share)) return [];

        office.Shares[top.Name] = Level.Write;
        office.WriteOnly.Add(top.Name);
        return Change(top, Member.Guest.Name, Level.Write);
    }

    public List<Item> ChangeShare() => ChangeEntry(Random.Pick(Plan.Tops)!);

    /// <summary>Removes an entry of a share and gives it again, as when a removal is taken back.</summary>
    public List<Item> Reconsider()
    {
        var top = Random.Pick(Plan.Tops)!;
        if (Random.Pick(PickableNames().Where(top.Own!.Entries.ContainsKey)) is not { } name) return [];

        Change(top, name, null);
        return Change(Plan.Items[top.Name], name, top.Own!.Entries[name]);
    }

    public List<Item> ChangeFolder() => Random.Pick(Plan.Folders.Where(one => one.Parent is not null)) is { } folder ? ChangeEntry(folder) : [];

    /// <summary>Gives a file or folder its own ACL: mostly that of its parent without one entry.</summary>
    public List<Item> Close()
    {
        if (Random.Pick(Plan.Present.Where(one => one.Parent is not null), one => one.IsFolder) is not { } item) return [];

        var above = Plan.ListOf(Plan.Items[item.Parent!]).Entries.Where(entry => entry.Value > Level.None && PickableNames().Contains(entry.Key)).ToList();
        var list = above.Count > 1 && Random.Chance(70)
            ? above.OrderBy(_ => Random.Next()).Skip(1).Aggregate(AccessList.Empty, (all, entry) => all.With(entry.Key, entry.Value))
            : PickList();
        var change = new { write = list.NamesWith(Level.Write), read = list.NamesWith(Level.Read), replace = true, recursive = true };
        office.Report.Step($"permission set {Plan.PathOf(item)} --replace {list}");
        CheckWarning($"POST {Volume}/permissions/preview?path={Plan.PathOf(item)}", change, item);
        office.Order($"PATCH {Volume}/permissions?path={Plan.PathOf(item)}", change);
        office.Plan = Plan.Replaced(item, list);
        return Finish(item);
    }

    public List<Item> Inherit()
    {
        if (Random.Pick(Plan.Present.Where(one => one is { Parent: not null, Own: not null })) is not { } item) return [];

        office.Report.Step($"permission set {Plan.PathOf(item)} --inherit");
        if (TryOrder($"PATCH {Volume}/permissions?path={Plan.PathOf(item)}", new { inherit = true }))
            office.Plan = Plan.With(item with { Own = null, IsUncertain = false, IsCopied = Plan.Items[item.Parent!].IsCopied });
        return Finish(item);
    }

    public List<Item> TakeSnapshot()
    {
        var name = office.NewName("s");
        office.Report.Step($"snapshot add {name}");
        office.Order($"PUT {Volume}/snapshots/{name}");
        office.Snapshots.Add((name, Plan));
        return [];
    }

    private static int[] GidsOf(Member member) => [.. member.Groups.Select(group => FirstGid + AccessList.Groups.ToList().IndexOf(group))];

    // Only the users of the share kept others out, except from what only root may open.
    private void Copy(IEnumerable<Item> items)
    {
        using var root = office.Gateway.Mount("/files", "", Person.Admin);
        foreach (var item in items)
        {
            office.Plan = Plan.With(item with { IsCopied = item.Parent is not null });
            var mode = item.Own is { Entries.IsEmpty: true } ? 0b111_000_000u : 0b111_111_111u;
            if (item.IsFolder) root.MakeDirectory(Plan.PathOf(item), mode);
            else root.Write(Plan.PathOf(item), new Content(1, Content.HeadBytes), mode & 0b110_110_110);
        }
    }

    // The year goes on after a refusal, so that it also finds the faults of a version that lacks the request.
    private bool TryOrder(string operation, object body)
    {
        var refused = RefusedException.Catch(() => office.Order(operation, body));
        if (refused is not null) office.Report.Add(Violation.Refused, refused.Message);
        return refused is null;
    }

    private List<string> PickGroups() => [.. AccessList.Groups.Where(_ => Random.Chance(45))];

    private List<string> PickableNames() => [.. AccessList.Groups, .. office.Desks.Select(desk => desk.Member.Name), AccessList.Everyone];

    private AccessList PickList() => Enumerable.Range(0, 3)
        .Aggregate(AccessList.Empty, (list, at) => list.With(Random.Pick(at == 0 ? AccessList.Groups : PickableNames())!, Random.Chance(65) ? Level.Write : Level.Read));

    private List<Item> ChangeEntry(Item folder)
    {
        var name = Random.Pick(PickableNames())!;
        Level?[] levels = [Level.Write, Level.Write, Level.Read, null, office.Desks.Exists(desk => desk.Member.Name == name) ? Level.None : null];
        return Change(folder, name, levels[Random.Next(levels.Length)]);
    }

    private List<Item> Change(Item folder, string name, Level? level)
    {
        var option = level switch { Level.Write => "write", Level.Read => "read", Level.None => "deny", _ => "remove" };
        office.Report.Step($"permission set {Plan.PathOf(folder)} --{option} {name}");
        office.Order($"PATCH {Volume}/permissions?path={Plan.PathOf(folder)}", new Dictionary<string, object> { [option] = new[] { name }, ["recursive"] = true });
        office.Plan = Plan.Changed(folder, name, level);
        return Finish(folder);
    }

    // Each own list that a replacement removes is named before, itself or by a folder above it.
    private void CheckWarning(string operation, object request, Item top)
    {
        List<string> named = [];
        var refused = RefusedException.Catch(() => named = [.. office.Gateway.Api.Ask(operation, request)["ownLists"]!.AsArray().Select(path => (string)path!)]);
        foreach (var lost in Plan.Below(top).Where(item => item is { Own: not null, IsUncertain: false }))
        {
            if (!Plan.Line(lost).Any(one => named.Contains(Plan.PathOf(one))))
                office.Report.Add(Violation.Unannounced, $"{Plan.PathOf(lost)} loses its list {refused?.Message}");
        }
    }

    // A job that takes long is reported as running.
    private List<Item> Finish(Item top)
    {
        Patience.Until(() => (string)office.Gateway.Api.Ask($"GET {Volume}/permissions/jobs")["items"]![0]!["state"]! != "running");
        return [top, .. Plan.Below(top)];
    }
}
