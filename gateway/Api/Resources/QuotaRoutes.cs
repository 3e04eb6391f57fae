using Gateway.Api.Files;
using Gateway.FileSystem;
using Gateway.FileSystem.Quotas;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Quotas of directories, users and groups.</summary>
internal static class QuotaRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET volumes/{volume}/quotas", Role.Viewer, "quota list", "The quotas, and what all users and groups use").AtOwner()
            .Shows(QuotaList.Of),
        new Route(
            "PUT volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota set", "Limit a directory, a user or a group. 0 is no limit")
            .AtOwner().Does<QuotaLimits>(SetAsync),
        new Route("DELETE volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota remove", "Remove all limits of one")
            .AtOwner().Does(call => SetAsync(call, default)),
    ];

    private static async Task SetAsync(ApiCall call, QuotaLimits limits)
    {
        if (!IsValid(limits.SoftBytes, limits.HardBytes) || !IsValid(limits.SoftFiles, limits.HardFiles))
            throw ApiException.Invalid("a limit must not be negative, and a soft one not above the hard one");

        // The first quota changes the format of the rows.
        if (call.Gateway.Gateways.Others.FirstOrDefault(other => other is { GoneSince: null, Record.KnowsQuotas: false }) is { } older)
            throw new ApiException(409, $"gateway {older.Name} is of a version without quotas", "upgrade it first");

        var status = await call.Tree.Quotas.SetAsync(await FindAsync(call), limits);
        if (status == FileStatus.TooManyLinks)
        {
            throw new ApiException(
                409, $"at most {QuotaTable.DirectoriesMax} directories have a quota, and {QuotaDirectories.DepthMax} within each other");
        }

        ApiException.Require(status, call["name"]);
    }

    private static bool IsValid(long soft, long hard) => soft >= 0 && (hard == 0 || soft <= hard);

    private static async Task<AccountId> FindAsync(ApiCall call)
    {
        var (kind, name) = (call["kind"], call["name"]);
        if (name.Length == 0) throw ApiException.Invalid("the name is missing; the root directory is /");
        if (kind == "directory")
            return AccountId.OfDirectory((await new FileVisit(call.Tree, Caller.Root, call.Aborted).FindAsync(name)).Node.Inode);

        uint? id = kind switch
        {
            "user" => (await call.Gateway.Users.FindAsync(name, call.Aborted))?.Uid ?? (name == UserSnapshot.RootName ? 0 : null),
            "group" => (await call.Gateway.Administration.ReadAsync(call.Aborted)).Groups.TryGetValue(name, out var gid) ? gid : null,
            _ => throw ApiException.Invalid("a quota is of a directory, a user or a group"),
        };
        id ??= uint.TryParse(name, out var number) ? number : throw ApiException.Missing(kind, name);
        return new AccountId(kind == "user" ? QuotaKind.User : QuotaKind.Group, id.Value);
    }
}
