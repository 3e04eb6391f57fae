using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Nfs.Exports;
using Gateway.Settings;
using Gateway.Smb;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>The result of a change to a share or an export.</summary>
/// <param name="Removed">The restrictions that the change removed.</param>
/// <param name="Warnings">What may not work as intended.</param>
internal sealed record SharingChange<T>(T Result, IReadOnlyList<string> Removed, IReadOnlyList<string> Warnings);

/// <summary>Describes what a change of a share or an export means for access.</summary>
internal static class SharingReview
{
    /// <summary>Options of a share that lift a restriction when they are set.</summary>
    private static readonly Dictionary<string, string> Lifting = new()
    {
        ["bypasstraverse"] = "the traverse check of parent directories",
        ["macmodes"] = "the protection of inherited permissions from macOS",
        ["guest"] = "the need for a password to read",
        ["guestwrite"] = "the need for a password to read and write",
        ["guestwriteonly"] = "the need for a password to add files",
        ["writeback"] = "the wait until a write is durable",
    };

    /// <param name="before">Null for a new share.</param>
    /// <param name="all">All shares after the change.</param>
    public static SharingChange<ShareOptions> Of(ShareOptions? before, ShareOptions share, IReadOnlyList<ShareOptions> all)
    {
        var removed = before is null ? [] : Move((before.Volume, before.Directory), (share.Volume, share.Directory))
            .Concat(Gains(before, share));
        var warnings =
            from other in all
            where other.Name != share.Name && Holds((other.Volume, other.Directory), (share.Volume, share.Directory))
            let lacking = ShareSettings.ListOptions(share).Except(ShareSettings.ListOptions(other)).Intersect(["ro", "encrypt"]).ToList()
            where lacking.Count > 0
            let gains = lacking.Select(option => option == "ro" ? "is writable" : "does not require encryption")
            select $"the same files are also in the share '{other.Name}', which {string.Join(" and ", gains)}";
        string[] whole = (share.Guest || share.GuestWrite) && share.Directory.Length == 0
            ? ["guests reach all files of the volume that everyone may read, which new files allow by default"]
            : [];
        var readable =
            from other in all
            where Holds((other.Volume, other.Directory), (share.Volume, share.Directory))
                || Holds((share.Volume, share.Directory), (other.Volume, other.Directory))
            from pair in new[] { (Closed: share, Open: other), (Closed: other, Open: share) }
            where pair.Closed.GuestWriteOnly && (pair.Open.Guest || pair.Open.GuestWrite)
            select $"guests can read files of the write-only share '{pair.Closed.Name}' through the share '{pair.Open.Name}'";
        return new(share, [.. removed], [.. whole, .. warnings, .. readable]);
    }

    /// <param name="before">Null for a new export.</param>
    /// <param name="all">All exports after the change.</param>
    public static SharingChange<ExportOptions> Of(ExportOptions? before, ExportOptions export, IReadOnlyList<ExportOptions> all)
    {
        var removed = before is null
            ? []
            : Move((before.Volume, before.Directory), (export.Volume, export.Directory)).Concat(Gains(before, export))
                .Concat(before.Protection().ListBeyond(export.Protection()).Select(need => $"the need for {need}"));
        var wider =
            from other in all
            where other.Path != export.Path && Holds((other.Volume, other.Directory), (export.Volume, export.Directory))
            where Gains(export, other with { Clients = [.. other.Clients.Where(client => !client.IsLocal())] }).Any()
            select $"the export {other.Path} has the same files, for more clients or with fewer restrictions";
        return new(export, [.. removed], [.. Doubts(export), .. wider, .. Bypasses(export, all)]);
    }

    /// <summary>A guest cannot sign or encrypt. Some clients give up as soon as the server demands signing, before they log on.</summary>
    public static IEnumerable<string> GuestObstacles(ShareOptions? before, ShareOptions share, SmbOptions smb)
    {
        if (share.GuestAccess() == AccessLevel.None || before?.GuestAccess() > AccessLevel.None) yield break;

        if (smb.Encryption == EncryptionPolicy.Required)
        {
            yield return "guests cannot connect, because of --smb-encrypt required";
        }
        else if (smb.SigningRequired)
        {
            yield return "players and apps built on libsmb2 or smbj cannot be guests while signing is required; give them a user, or start "
                + "the gateways with --smb-signing enabled, which also lets users connect without signing";
        }
    }

    /// <summary>The options of a share do not apply to NFS, where a squashed root has the uid of the guests.</summary>
    public static IEnumerable<string> ExportsAbove(ShareOptions share, IEnumerable<ExportOptions> exports) =>
        from export in exports
        where share.GuestWriteOnly && Holds(PlaceOf(export), (share.Volume, share.Directory)) && export.Clients.Any(one => !one.IsLocal())
        select $"the NFS clients of the export {export.Path} can read what guests add";

    /// <summary>The rules of an export do not apply to SMB, and the default share has the whole volume.</summary>
    public static IEnumerable<string> SharesAbove(ExportOptions export, IEnumerable<ShareOptions> shares) =>
        from share in shares
        where share.Directory != export.Directory && Holds((share.Volume, share.Directory), (export.Volume, export.Directory))
        select $"SMB users reach the same files through the share {share.Name}, as far as file permissions allow";

    /// <summary>Where two exports overlap, a client chooses the weaker one, whichever of them is inside the other.</summary>
    public static IEnumerable<string> Bypasses(ExportOptions export, IEnumerable<ExportOptions> all) =>
        from other in all
        where Holds(PlaceOf(other), PlaceOf(export)) || Holds(PlaceOf(export), PlaceOf(other))
        from pair in new[] { (Strong: export, Weak: other), (Strong: other, Weak: export) }
        let needs = string.Join(" or ", pair.Strong.Protection().ListBeyond(pair.Weak.Protection()))
        where needs.Length > 0 && pair.Weak.Clients.Count > 0
        select $"clients of the export {pair.Weak.Path} reach files of {pair.Strong.Path} without {needs}";

    // A snapshot has the files of the directory whose path is left without .snapshots/NAME.
    private static (string Volume, string Directory) PlaceOf(ExportOptions export)
    {
        var names = PathNames.Of(export.Directory);
        var at = Array.IndexOf(names, ".snapshots");
        return (export.Volume, at < 0 ? export.Directory : string.Join('/', names.Take(at).Concat(names.Skip(at + 2))));
    }

    private static IEnumerable<string> Move((string Volume, string Directory) from, (string Volume, string Directory) to) =>
        Holds(from, to) ? [] : [$"the restriction to /{from.Directory} of the volume {from.Volume}"];

    private static bool Holds((string Volume, string Directory) outer, (string Volume, string Directory) inner) =>
        outer.Volume == inner.Volume && ExportPath.IsPrefix(PathNames.Split(outer.Directory), PathNames.Split(inner.Directory));

    private static IEnumerable<string> Gains(ShareOptions first, ShareOptions second)
    {
        var (earlier, later) = (ShareSettings.ListOptions(first).ToList(), ShareSettings.ListOptions(second).ToList());
        if (first.GuestWrite) later.Remove("guestwriteonly");
        return earlier.Except(later).Except(Lifting.Keys).Select(option => $"option {option}")
            .Concat(later.Except(earlier).Intersect(Lifting.Keys).Select(option => $"{Lifting[option]}, by option {option}"));
    }

    /// <summary>
    /// What some address may do by the second export and not by the first. Two ranges are nested or disjoint, so it is enough to compare
    /// the rules that apply to each range of either export.
    /// </summary>
    private static IEnumerable<string> Gains(ExportOptions first, ExportOptions second)
    {
        var (earlier, later) = (RulesOf(first), RulesOf(second));
        foreach (var range in later.Concat(earlier).Select(rule => rule.Range).DistinctBy(range => range.ToString()))
        {
            if (later.Find(rule => rule.Range.Covers(range))?.Client is not { } now) continue;

            var then = earlier.Find(rule => rule.Range.Covers(range))?.Client;
            if (then is null) yield return $"the access restriction for {(range.ToString() == "*" ? "all other clients" : range)}";
            else if (Lost(then, now) is { Count: > 0 } lost) yield return $"{string.Join(',', lost)} for {range}";
        }
    }

    // all_squash includes root_squash. Other anonymous ids may have more rights, so a change counts wherever a client is mapped to them.
    private static List<string> Lost(ExportClientOptions then, ExportClientOptions now)
    {
        var kept = now.Squash == Squash.All ? ExportClientText.OptionsOf(now).Append("root_squash") : ExportClientText.OptionsOf(now);
        var lost = ExportClientText.OptionsOf(then).Except(kept).ToList();
        var nobody = new ExportClientOptions().AnonymousUserId;
        if (then.Squash != Squash.None && then.AnonymousUserId == nobody && now.AnonymousUserId != nobody) lost.Add($"anonuid={nobody}");
        if (then.Squash != Squash.None && then.AnonymousGroupId == nobody && now.AnonymousGroupId != nobody) lost.Add($"anongid={nobody}");
        return lost;
    }

    private static IEnumerable<string> Doubts(ExportOptions export)
    {
        var rules = RulesOf(export);
        if (rules.Count == 0) yield return "it has no clients, so it cannot be mounted";
        foreach (var (at, rule) in rules.Index())
        {
            if (rule.Range.IsImplausiblyWide) yield return $"{rule.Range} includes a large part of the Internet; check its prefix length";
            if (rules.Take(at).FirstOrDefault(earlier => earlier.Range.Covers(rule.Range)) is { } first)
                yield return $"the rule for {rule.Range} never applies, because the one for {first.Range} comes first";
        }
    }

    private static List<Rule> RulesOf(ExportOptions export) =>
        [.. export.Clients.Select(client => new Rule(AddressRange.ParseStored(client.Match), client))];

    private sealed record Rule(AddressRange Range, ExportClientOptions Client);
}
