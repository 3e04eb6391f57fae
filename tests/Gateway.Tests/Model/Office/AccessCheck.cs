using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Office;

/// <summary>Tries what people can do over SMB, NFS and the API, asks <c>permission explain</c>, and compares all with the plan.</summary>
internal sealed class AccessCheck(Office office)
{
    public const int ItemsMax = 4;

    private Plan Plan => office.Plan;

    /// <summary>All users on the items that a step has touched, and a sample of the rest, also in the past.</summary>
    public void Run(IEnumerable<Item> touched)
    {
        var random = office.Random;
        var items = touched.Select(item => Plan.Items[item.Name]).Where(item => !item.IsDeleted).OrderBy(_ => random.Next()).Take(ItemsMax).ToList();
        foreach (var item in items.Append(random.Pick(Plan.Files)).OfType<Item>())
        {
            foreach (var desk in office.Desks) Add(Violation.Permission, FindWrong(desk, item));
            if (!item.IsFolder) CheckGuests(item);
        }

        if (office.Snapshots.Count == 0) return;

        var (name, then) = office.Snapshots[random.Next(office.Snapshots.Count)];
        if (random.Pick(then.Files) is { } old && random.Pick(office.Desks) is { } reader) CheckPast(reader, name, then, old);
    }

    /// <summary>Waits until a change of an account has reached its sessions.</summary>
    public void AwaitSessions(Desk desk)
    {
        List<string> wrong = [];
        if (!Patience.Until(() => (wrong = [.. Plan.Present.SelectMany(item => FindWrong(desk, item))]).Count == 0)) Add(Violation.Session, wrong);
    }

    private static bool Works(Action call) => RefusedException.Catch(call) switch
    {
        null => true,
        { Refusal: Refusal.Denied or Refusal.Missing } => false,
        var other => throw other,
    };

    private static Level Probe(Action read, Action write) => Works(write) ? Level.Write : Works(read) ? Level.Read : Level.None;

    private static Level Probe(SmbMount smb, string path) => Probe(() => smb.Touch(path, writes: false), () => smb.Touch(path, writes: true));

    private void Add(Violation kind, IEnumerable<string> texts)
    {
        foreach (var text in texts) office.Report.Add(kind, text);
    }

    private IEnumerable<string> FindWrong(Desk desk, Item item)
    {
        var (path, (least, most)) = (Plan.PathOf(item), Plan.RangeOf(desk.Member, item));
        var explained = office.Gateway.Api.Ask($"GET {ApiSession.Volume}/access?path={path}&user={desk.Member}")["fromRoot"]!["access"];
        var smb = Level.None;
        desk.OverSmb(mount => smb = Probe(mount, path));
        List<(string Way, Level Level)> found = [("SMB", smb), ("explain", Enum.Parse<Level>((string)explained!, ignoreCase: true))];
        if (!item.IsFolder)
        {
            found.Add(("NFS", Probe(() => desk.Nfs.Read(path), () => desk.Nfs.WriteNothing(path))));

            // A user without a role changes nothing through the API, so only reading can be tried.
            found.Add(("API", Works(() => desk.Api.Read(path)) ? smb == Level.Write ? smb : Level.Read : Level.None));
        }

        if (found.Exists(one => one.Level < least || one.Level > most || one.Level != smb))
            yield return $"{desk.Member} should get {least} to {most} on {path} {Plan.ListOf(item)}: {string.Join(", ", found)}";
    }

    private void CheckGuests(Item file)
    {
        var top = Plan.TopOf(file);
        if (!office.Shares.TryGetValue(top.Name, out var option) || option == Level.None) return;

        var (path, (least, most)) = (Plan.PathOf(file)[(top.Name.Length + 1)..], Plan.RangeOf(Member.Guest, file));
        if (office.WriteOnly.Contains(top.Name)) option = Level.None;
        using var smb = office.Gateway.OpenSmb(Person.Nobody, top.Name);
        if (Probe(smb, path) is var level && (level < (least < option ? least : option) || level > most || level > option))
            office.Report.Add(Violation.Permission, $"guests get {level} on {Plan.PathOf(file)}");

        string[] past = ["/.snapshots/deleted", .. office.Snapshots.TakeLast(1).Select(snapshot => $"/.snapshots/{snapshot.Name}")];
        Add(Violation.GuestHistory, past.Where(one => Works(() => smb.Touch(one, writes: false))).Select(one => $"guests open /{top.Name}{one}"));
    }

    private void CheckPast(Desk desk, string snapshot, Plan then, Item old)
    {
        var (path, now) = (then.PathOf(old), Plan.Items[old.Name]);
        (Level Least, Level Most)[] ranges = [then.RangeOf(desk.Member, old), Plan.RangeOf(desk.Member, now), Plan.RangeWhenDeleted(desk.Member, old)];
        var isOpen = ranges.All(range => range.Least > Level.None) && Plan.PathOf(now) == path;
        var isClosed = ranges.Any(range => range.Most == Level.None);
        (string Way, bool Reads)[] found =
        [
            ("SMB", Works(() => desk.OverSmb(smb => ((IClient)smb).Read("", snapshot, path)))),
            ("NFS", Works(() => ((IClient)desk.Nfs).Read("", snapshot, path))),
            ("API", Works(() => desk.Api.Read("", snapshot, path))),
        ];
        foreach (var (way, reads) in found)
        {
            if (reads ? isClosed : isOpen)
                office.Report.Add(reads ? Violation.HistoryOpen : Violation.HistoryClosed, $"{desk.Member} by {way}: {path} in {snapshot}");
        }
    }
}
