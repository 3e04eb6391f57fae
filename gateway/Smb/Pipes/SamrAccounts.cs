using Gateway.FileSystem.Security;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Samr;
using Gateway.Protocol.Smb2;
using static Gateway.Protocol.Samr.SamrOperation;

namespace Gateway.Smb.Pipes;

/// <summary>The operations of samr that find, open and describe single accounts. Each returns null for any other operation.</summary>
internal static class SamrAccounts
{
    public static NtStatus? RunOnDomain(PipeCall call, SamrRequest request, SamrDomain domain) => (SamrOperation)call.Operation switch
    {
        QueryInformationDomain or QueryInformationDomain2 => StatusOf(
            new DomainInformation(domain.Name, domain.Users.Count, domain.Groups.Count(), domain.Aliases.Count)
                .TryWrite(call.Reply, request.Level)),
        LookupNames => FindNames(call, request, domain),
        LookupIds => FindIds(call, request, domain),
        GetAliasMembership => FindAliases(call, request, domain),
        OpenUser => Open(call, domain, SamrKind.User, request.RelativeIds[0]),
        OpenGroup => Open(call, domain, SamrKind.Group, request.RelativeIds[0]),
        OpenAlias => Open(call, domain, SamrKind.Alias, request.RelativeIds[0]),
        _ => null,
    };

    public static NtStatus? Run(PipeCall call, SamrRequest request, SamrDomain domain, SamrObject target) => target.Kind == SamrKind.User
        ? RunOnUser(call, request, domain, target.RelativeId)
        : RunOnGroup(call, request, target.Kind, FindGroup(domain, target.RelativeId)!);

    private static NtStatus? RunOnUser(PipeCall call, SamrRequest request, SamrDomain domain, uint id)
    {
        var operation = (SamrOperation)call.Operation;
        if (operation is not (QueryInformationUser or QueryInformationUser2 or GetGroupsForUser)) return null;
        if (!domain.Users.TryGetValue(id, out var user))
        {
            // Removed since it was opened.
            call.Reply.WritePointer(false);
            return NtStatus.NoSuchUser;
        }

        if (operation != GetGroupsForUser) return StatusOf(user.TryWrite(call.Reply, request.Level));

        SamrReplies.WriteGroups(call.Reply, GroupsOf(domain, [domain.Sid.With(id)]));
        return NtStatus.Success;
    }

    private static NtStatus? RunOnGroup(PipeCall call, SamrRequest request, SamrKind kind, SamrGroup group)
    {
        var information = new GroupInformation(group.Name, group.Members.Count);
        switch (kind, (SamrOperation)call.Operation)
        {
            case (SamrKind.Group, QueryInformationGroup):
                return StatusOf(information.TryWriteGroup(call.Reply, request.Level));
            case (SamrKind.Alias, QueryInformationAlias):
                return StatusOf(information.TryWriteAlias(call.Reply, request.Level));
            case (SamrKind.Group, GetMembersInGroup):
                SamrReplies.WriteMembers(call.Reply, [.. group.Members.Select(member => member.RelativeId)]);
                return NtStatus.Success;
            case (SamrKind.Alias, GetMembersInAlias):
                SamrReplies.WriteSids(call.Reply, [.. group.Members.Select(member => member.ToBytes())]);
                return NtStatus.Success;
            default:
                return null;
        }
    }

    private static NtStatus Open(PipeCall call, SamrDomain domain, SamrKind kind, uint id)
    {
        var (exists, refusal) = kind switch
        {
            SamrKind.User => (domain.Users.ContainsKey(id), NtStatus.NoSuchUser),
            SamrKind.Group => (domain.HasGroups && FindGroup(domain, id) is not null, NtStatus.NoSuchGroup),
            _ => (FindGroup(domain, id) is not null, NtStatus.NoSuchAlias),
        };
        return exists ? SamrObject.Open(call, new SamrObject(kind, domain.Sid, id)) : SamrObject.Refuse(call, refusal);
    }

    /// <summary>Every gid is a group, also one that is not listed. So a group that was opened is always found.</summary>
    private static SamrGroup? FindGroup(SamrDomain domain, uint id) => domain.Aliases.GetValueOrDefault(id)
        ?? (domain.Names.Find(domain.Sid.With(id)) is { Use: SidNameUse.Alias } found ? new SamrGroup(id, found.Name, []) : null);

    private static NtStatus FindNames(PipeCall call, SamrRequest request, SamrDomain domain)
    {
        var found = request.Names.Select(domain.Find).ToList();
        SamrReplies.WriteNumbers(call.Reply, found.ConvertAll(one => one?.Sid.RelativeId ?? 0));
        return WriteUses(call, found);
    }

    private static NtStatus FindIds(PipeCall call, SamrRequest request, SamrDomain domain)
    {
        var found = request.RelativeIds.Select(id => domain.Names.Find(domain.Sid.With(id))).ToList();
        SamrReplies.WriteNames(call.Reply, found.ConvertAll(one => one?.Name ?? ""));
        return WriteUses(call, found);
    }

    private static NtStatus WriteUses(PipeCall call, List<NamedSid?> found)
    {
        SamrReplies.WriteNumbers(call.Reply, found.ConvertAll(one => (uint)(one?.Use ?? SidNameUse.Unknown)));
        var missing = found.Count(one => one is null);
        return missing == 0 ? NtStatus.Success : missing < found.Count ? NtStatus.SomeNotMapped : NtStatus.NoneMapped;
    }

    private static NtStatus FindAliases(PipeCall call, SamrRequest request, SamrDomain domain)
    {
        var members = request.Sids.Select(bytes => Sid.TryParse(bytes, out var sid, out _) ? sid : null).OfType<Sid>();
        SamrReplies.WriteNumbers(call.Reply, GroupsOf(domain, [.. members]));
        return NtStatus.Success;
    }

    private static List<uint> GroupsOf(SamrDomain domain, HashSet<Sid> members) =>
        [.. domain.Aliases.Values.Where(group => members.Overlaps(group.Members)).Select(group => group.RelativeId).Order()];

    private static NtStatus StatusOf(bool isKnownLevel) => isKnownLevel ? NtStatus.Success : NtStatus.InvalidInfoClass;
}
