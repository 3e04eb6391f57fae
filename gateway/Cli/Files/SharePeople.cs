using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Administration.Api;
using Gateway.Administration.Operations.Grants;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.FileSystem.Security;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The part of <c>share add</c> and <c>share set</c> that says who may use the share.</summary>
internal sealed class SharePeople
{
    private const string WriteOnly = "write-only";

    private readonly PeopleOptions _people = new();

    private readonly Option<string> _guests =
        Verbs.Option<string>("--guests", "what clients without a password may do: none, read, write or write-only", "ACCESS")
            .AcceptOnlyFromAmong("none", "read", "write", WriteOnly);

    private readonly Option<bool> _timeMachine = Verbs.Option<bool>("--time-machine", "give each user a private folder for backups");

    public Option<string> Quota { get; } =
        Verbs.Option<string>("--quota", "the limit of each user's folder, such as 500G; 0 for none", "SIZE");

    public Option<bool> Yes => _people.Yes;

    public Symbol[] OfAdd => [_people.Write, _people.Read, _guests, _timeMachine, Quota, _people.Yes];

    public Symbol[] OfSet => [_people.Write, _people.Read, _people.Deny, _people.Remove, _guests, _timeMachine, Quota, _people.Yes];

    /// <summary>The lines on who may use a share. None for a whole volume, or if the caller cannot see that.</summary>
    public static async Task<IEnumerable<string>> DescribeAsync(Invocation run, ShareOptions share)
    {
        if (share.Directory.Length == 0 || run.IsJson) return [];
        try
        {
            var report = await PermissionWait.ReadAsync(run, share.Volume, share.Directory);
            string[] limit = share.GuestWriteOnly ? ["guests only add files, and can neither read nor change others"] : [];
            return share.PerUser
                ? [$"a private folder for: {string.Join(", ", report.Entries.Where(one => one.Access > 0).Select(one => one.Name))}"]
                : [.. PermissionText.ListPeople(report), .. limit];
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
        if (run.Get(_guests) == WriteOnly) fields["guestWriteOnly"] = true;
        else if (run.Get(_guests) is not null) fields.Remove("guestWriteOnly");
        if (run.Get(_timeMachine)) (fields["perUser"], fields["timeMachine"]) = (true, true);
        if (ReadQuota(run) is { } bytes) fields["userQuota"] = bytes;
    }

    /// <summary>Adds the share with its directory. False if no people are given, so that it is a plain share.</summary>
    public async Task<bool> TryAddAsync(Invocation run, JsonObject fields)
    {
        var (share, change) = (fields.Deserialize<ShareOptions>(ApiJson.Options)!, await _people.ReadChangeAsync(run));
        if (change is null && !share.PerUser && run.Get(_guests) is null or "none") return false;
        if (change is { Deny: [_, ..] } or { Remove: [_, ..] }) throw OperationException.NotFound("share", share.Name);

        var asked = new NewShare { Share = share, Write = change?.Write ?? [], Read = change?.Read ?? [] };
        await AddAsync(run, asked with { WithoutUndo = run.Get(_people.Yes) });
        return true;
    }

    private static async Task AddAsync(Invocation run, NewShare asked)
    {
        await AccessConsent.RequireAsync(run, $"POST volumes/{asked.Share.Volume}/shares/preview", asked, asked.WithoutUndo);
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

    /// <summary>Changes the ACL of a share together with the fields. False if no people are given.</summary>
    public async Task<bool> TryUpdateAsync(Invocation run, ShareOptions known, JsonObject fields)
    {
        var (people, guests) = (await _people.ReadChangeAsync(run), run.Get(_guests));
        var directory = ((string?)fields["directory"] ?? known.Directory).Trim('/');
        if (people is null && (guests is null || (guests == "none" && (directory.Length == 0 || known.GuestAccess() == 0)))) return false;
        if (directory.Length == 0)
            throw new SettingException($"share {known.Name} is a whole volume: name users for its directories, with nasgate share add");
        if (known.PerUser && people is { Read.Count: > 0 })
            throw new SettingException("--read: each user has their own folder; use --write");

        people ??= new PermissionChange();
        var update = new ShareUpdate
        {
            Write = people.Write,
            Read = people.Read,
            Deny = people.Deny,
            Remove = people.Remove,
            Guests = guests is null ? null : guests == WriteOnly ? AccessLevel.Write : Enum.Parse<AccessLevel>(guests, ignoreCase: true),
            WithoutUndo = run.Get(Yes),
        };
        await ReportAsync(run, known, await UpdateAsync(run, known, fields, update), people.Remove);
        return true;
    }

    private static async Task<ShareUpdated> UpdateAsync(Invocation run, ShareOptions known, JsonObject fields, ShareUpdate update)
    {
        var volume = (string?)fields["volume"] ?? known.Volume;
        var body = new { Share = fields, update.Write, update.Read, update.Deny, update.Remove, update.Guests, update.WithoutUndo };
        await AccessConsent.RequireAsync(run, $"POST volumes/{volume}/shares/{known.Name}/preview", body, update.WithoutUndo);
        try
        {
            return await run.AskAsync<ShareUpdated>($"PATCH volumes/{volume}/shares/{known.Name}", body);
        }
        catch (OperationException error) when (error.Code == ErrorCode.Unsupported)
        {
            // During an upgrade, the owner of the volume may be of an earlier version. That takes two requests.
            var (share, removed, warnings) = await run.AskAsync<SharingChange<ShareOptions>>($"PATCH shares/{known.Name}", fields);
            var job = await run.AskAsync<PermissionJobReport>(
                $"PATCH volumes/{share.Volume}/permissions?path={share.Directory}", update.ToPermissionChange(share));
            return new ShareUpdated(share, removed, warnings, job);
        }
    }

    private static string GuestsOf(ShareOptions share) => share.GuestWriteOnly ? WriteOnly : ApiJson.NameOf(share.GuestAccess());

    private static async Task ReportAsync(Invocation run, ShareOptions before, ShareUpdated done, IReadOnlyList<string> removed)
    {
        var share = done.Result;
        var job = await PermissionWait.FollowAsync(run, share.Volume, done.Permissions);
        await PermissionWait.WarnOfRemainingAsync(run, share.Volume, job.Path, removed);

        // Whether guests are admitted is an option of the share, which a restore of permissions does not touch.
        var undo = run.FormatCommand($"share set {ShellWord.Quote(share.Name)} --guests {GuestsOf(before)}");
        string[] guests = GuestsOf(before) == GuestsOf(share) ? [] : [$"To undo it for guests: {undo}"];
        string[] lines = [.. await DescribeAsync(run, share), .. PermissionText.Describe(run, share.Volume, job), .. guests];
        var change = new SharingChange<ShareOptions>(share, done.Removed, done.Warnings);
        SharingText.Report(run, change, [.. SharingText.Describe(share), .. lines]);
    }
}
