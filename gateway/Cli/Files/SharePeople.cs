using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Api;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Operations;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The part of <c>share add</c> and <c>share set</c> that says who may use the share.</summary>
internal sealed class SharePeople
{
    private const string GuestsName = "user:65534";

    private readonly PeopleOptions _people = new();

    private readonly Option<string> _guests =
        Verbs.Option<string>("--guests", "what clients without a password may do: none, read or write", "ACCESS")
            .AcceptOnlyFromAmong("none", "read", "write");

    private readonly Option<bool> _timeMachine = Verbs.Option<bool>("--time-machine", "give each user a private folder for backups");

    public Option<string> Quota { get; } =
        Verbs.Option<string>("--quota", "the limit of each user's folder, such as 500G; 0 for none", "SIZE");

    public Symbol[] OfAdd => [_people.Write, _people.Read, _guests, _timeMachine, Quota, _people.Yes];

    public Symbol[] OfSet => [_people.Write, _people.Read, _people.Deny, _people.Remove, _guests, _timeMachine, Quota, _people.Yes];

    /// <summary>The lines on who may use a share. None for a whole volume, or if the caller cannot see that.</summary>
    public static async Task<IEnumerable<string>> DescribeAsync(Invocation run, ShareOptions share)
    {
        if (share.Directory.Length == 0 || run.IsJson) return [];
        try
        {
            var report = await PermissionWait.ReadAsync(run, share.Volume, share.Directory);
            return share.PerUser
                ? [$"a private folder for: {string.Join(", ", report.Entries.Where(one => one.Access > 0).Select(one => one.Name))}"]
                : PermissionText.ListPeople(report);
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            // The share is shown all the same.
            return [];
        }
    }

    /// <summary>The fields that <c>--options</c> leaves alone unless it names them, because other options have set them.</summary>
    public static IEnumerable<string> ListUnnamed(ShareOptions options) =>
    [
        .. options.GuestAccess() == 0 ? ["guest", "guestWrite"] : Array.Empty<string>(),
        .. options.PerUser ? [] : new[] { "perUser" }, .. options.UserQuota != 0 ? [] : new[] { "userQuota" },
    ];

    public long? ReadQuota(Invocation run) => run.Get(Quota) is not { } text ? null
        : text == "none" ? 0
        : SizeText.TryParse(text, out var bytes) && (bytes == 0 || text.Any(char.IsLetter)) ? bytes
        : throw new SettingException($"--quota: '{text}' is not a size with a unit, such as 500G");

    /// <summary>Adds the options of the share that follow from these.</summary>
    public void AddFields(Invocation run, JsonObject fields)
    {
        if (run.Get(_guests) is { } guests) (fields["guest"], fields["guestWrite"]) = (guests == "read", guests == "write");
        if (run.Get(_timeMachine)) (fields["perUser"], fields["timeMachine"]) = (true, true);
        if (ReadQuota(run) is { } bytes) fields["userQuota"] = bytes;
    }

    /// <summary>Adds the share with its directory. False if no people are given, so that it is a plain share.</summary>
    public async Task<bool> TryAddAsync(Invocation run, JsonObject fields)
    {
        var (share, change) = (fields.Deserialize<ShareOptions>(ApiJson.Options)!, _people.ReadChange(run));
        if (change is null && !share.PerUser && run.Get(_guests) is null or "none") return false;
        if (change is { Deny: [_, ..] } or { Remove: [_, ..] }) throw OperationException.NotFound("share", share.Name);

        var asked = new NewShare { Share = share, Write = change?.Write ?? [], Read = change?.Read ?? [] };
        await AddAsync(run, asked with { WithoutUndo = run.Get(_people.Yes) });
        return true;
    }

    private static async Task AddAsync(Invocation run, NewShare asked)
    {
        var made = await run.AskAsync<ShareMade>($"POST volumes/{asked.Share.Volume}/shares", asked);
        made = made with { Permissions = await PermissionWait.FollowAsync(run, asked.Share.Volume, made.Permissions) };
        run.Report(
            made,
            [
                .. SharingText.Describe(made.Result), .. await DescribeAsync(run, made.Result),
                .. PermissionText.Describe(run, asked.Share.Volume, made.Permissions),
            ]);
        SharingText.Warn(made.Warnings);
    }

    /// <summary>Null if no people are given. Call it before the share is changed, because it may refuse.</summary>
    public PermissionChange? PlanChange(Invocation run, ShareOptions share)
    {
        var (change, guests) = (_people.ReadChange(run), run.Get(_guests));
        if (change is null && (guests is null || (guests == "none" && (share.Directory.Length == 0 || share.GuestAccess() == 0))))
            return null;
        if (share.Directory.Length == 0)
            throw new SettingException($"share {share.Name} is a whole volume: name people for its directories, with nasgate share add");

        change = (change ?? new PermissionChange()) with { Recursive = !share.PerUser, WithoutUndo = run.Get(_people.Yes) };
        if (share.PerUser && change.Read.Count > 0) throw new SettingException("--read: each user has their own folder; use --write");
        if (share.PerUser) change = change with { Write = [], Read = change.Write };
        return guests switch
        {
            "write" => change with { Write = [.. change.Write, GuestsName] },
            "read" => change with { Read = [.. change.Read, GuestsName] },
            "none" => change with { Remove = [.. change.Remove, GuestsName] },
            _ => change,
        };
    }

    /// <summary>Returns the lines that say what was done.</summary>
    public static async Task<IEnumerable<string>> ChangeAsync(
        Invocation run, ShareOptions before, ShareOptions share, PermissionChange? change)
    {
        if (change is null) return [];

        var job = await run.AskAsync<PermissionJobReport>($"PATCH volumes/{share.Volume}/permissions?path={share.Directory}", change);
        job = await PermissionWait.FollowAsync(run, share.Volume, job);
        await PermissionWait.WarnOfRemainingAsync(run, share.Volume, job.Path, change.Remove);

        // Whether guests are admitted is an option of the share, which a restore of permissions does not touch.
        var undo = run.FormatCommand($"share set {ShellWord.Quote(share.Name)} --guests {ApiJson.NameOf(before.GuestAccess())}");
        string[] guests = before.GuestAccess() == share.GuestAccess() ? [] : [$"To undo it for guests: {undo}"];
        return [.. await DescribeAsync(run, share), .. PermissionText.Describe(run, share.Volume, job), .. guests];
    }
}
