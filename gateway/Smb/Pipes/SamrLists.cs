using Gateway.Protocol.Samr;
using Gateway.Protocol.Smb2;
using static Gateway.Protocol.Samr.SamrOperation;

namespace Gateway.Smb.Pipes;

/// <summary>The operations of samr that list the accounts of a domain in pages, MS-SAMR 3.1.5.2 and 3.1.5.3.</summary>
internal static class SamrLists
{
    /// <summary>Null for any other operation.</summary>
    public static NtStatus? Run(PipeCall call, SamrRequest request, SamrDomain domain) => (SamrOperation)call.Operation switch
    {
        EnumerateUsers =>
            Enumerate(call, request, UsersOf(domain).Where(user => request.Filter == 0 || (user.Flags & request.Filter) != 0)),
        EnumerateGroups => Enumerate(call, request, domain.Groups.Select(EntryOf)),
        EnumerateAliases => Enumerate(call, request, domain.Aliases.Values.Select(EntryOf)),
        QueryDisplayInformation or QueryDisplayInformation2 or QueryDisplayInformation3 => Display(call, request, domain),
        GetDisplayEnumerationIndex or GetDisplayEnumerationIndex2 => FindIndex(call, request, domain),
        _ => null,
    };

    /// <summary>The context is the next RID, so accounts that come and go between two pages do not shift the others.</summary>
    public static NtStatus Enumerate(PipeCall call, SamrRequest request, IEnumerable<SamrEntry> entries)
    {
        var rest = entries.Where(entry => entry.RelativeId >= request.Position).OrderBy(entry => entry.RelativeId).ToList();
        var page = PageOf(rest, request);
        var hasMore = page.Count < rest.Count;
        var end = page.Count == 0 ? request.Position : (uint)Math.Min(page[^1].RelativeId + 1L, uint.MaxValue);
        SamrReplies.WriteEnumeration(call.Reply, end, page);
        return hasMore ? NtStatus.MoreEntries : NtStatus.Success;
    }

    private static NtStatus Display(PipeCall call, SamrRequest request, SamrDomain domain)
    {
        var (kind, all) = ((DisplayClass)request.Level, SortedOf(domain, request));
        var rest = all[(int)Math.Min(request.Position, (uint)all.Count)..];
        var page = PageOf(rest, request);
        SamrReplies.WriteDisplay(call.Reply, kind, all.Sum(SamrReplies.BytesOf), request.Position, page);
        return !Enum.IsDefined(kind) ? NtStatus.InvalidInfoClass : page.Count < rest.Count ? NtStatus.MoreEntries : NtStatus.Success;
    }

    /// <summary>Finds the first of the names that have the most leading characters in common with the prefix.</summary>
    private static NtStatus FindIndex(PipeCall call, SamrRequest request, SamrDomain domain)
    {
        var prefix = request.Names[0].ToUpperInvariant();
        var common = SortedOf(domain, request).ConvertAll(entry => entry.Name.ToUpperInvariant().AsSpan().CommonPrefixLength(prefix));
        var longest = common.DefaultIfEmpty().Max();
        call.Reply.WriteUInt32(longest == 0 ? 0 : (uint)common.IndexOf(longest));
        return longest == 0 ? NtStatus.NoMoreEntries : NtStatus.Success;
    }

    private static List<SamrEntry> SortedOf(SamrDomain domain, SamrRequest request)
    {
        var entries = (DisplayClass)request.Level switch
        {
            DisplayClass.User => UsersOf(domain),
            DisplayClass.Group => domain.Groups.Select(EntryOf),
            _ => [],
        };
        return [.. entries.OrderBy(entry => entry.Name, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>A page has at least one entry, so that a client with a small limit gets to the end.</summary>
    private static List<SamrEntry> PageOf(List<SamrEntry> entries, SamrRequest request)
    {
        var bytes = 0L;
        return
        [
            .. entries.Take((int)Math.Clamp(request.CountMax, 1, SamrProtocol.EntriesMax))
                .TakeWhile((entry, index) => (bytes += SamrReplies.BytesOf(entry)) <= request.BytesMax || index == 0),
        ];
    }

    private static IEnumerable<SamrEntry> UsersOf(SamrDomain domain) =>
        domain.Users.Values.Select(user => new SamrEntry(user.RelativeId, user.Name, user.AccountControl));

    private static SamrEntry EntryOf(SamrGroup group) => new(group.RelativeId, group.Name);
}
