using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Gateway.Api.Files;
using Gateway.FileSystem;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Operations;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Quotas of directories, users and groups.</summary>
[SuppressMessage("Maintainability", "CA1506", Justification = "Names the requests and answers of its routes.")]
internal static class QuotaRoutes
{
    /// <summary>The changes of a volume's quotas take turns, so that one does not undo another that it has not seen.</summary>
    private static readonly ConditionalWeakTable<QuotaTable, SemaphoreSlim> Turns = [];

    public static IEnumerable<Route> All =>
    [
        new Route("GET volumes/{volume}/quotas", Role.Viewer, "quota list", "The quotas, and what all users and groups use").AtOwner()
            .Shows(QuotaLists.Of),
        new Route(
            "PUT volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota set", "Limit a directory, a user or a group. 0 is no limit")
            .AtOwner().Does<QuotaLimits>((call, limits) => ChangeAsync(call, _ => limits)),
        new Route("PATCH volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota set", "Change only the limits that are given")
            .AtOwner().Answers<QuotaChange, QuotaChanged>((call, change) => ChangeAsync(call, change.ApplyTo)),
        new Route("DELETE volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota remove", "Remove all limits of one")
            .AtOwner().Does(RemoveAsync),
    ];

    private static async Task RemoveAsync(ApiCall call)
    {
        var path = "/" + string.Join('/', call["name"].Split('/', StringSplitOptions.RemoveEmptyEntries));
        if (call["kind"] == "directory" && call.Tree.Quotas.ListWaiting().Exists(one => one.Path == path))
            ApiException.Require(await call.Tree.Quotas.RemoveWaitingAsync(path), path);
        else await ChangeAsync(call, _ => default);
    }

    private static async Task<QuotaChanged> ChangeAsync(ApiCall call, Func<QuotaLimits, QuotaLimits> change)
    {
        var (account, turn) = (await FindAsync(call), Turns.GetValue(call.Tree.Quotas, _ => new SemaphoreSlim(1)));
        await turn.WaitAsync(call.Aborted);
        try
        {
            var before = call.Tree.Quotas.Get(account).Limits;
            var limits = change(before);
            await SetAsync(call, account, limits);
            return new QuotaChanged(limits, before);
        }
        finally
        {
            turn.Release();
        }
    }

    private static async Task SetAsync(ApiCall call, AccountId account, QuotaLimits limits)
    {
        RequireValid(limits.SoftBytes, limits.HardBytes, "bytes");
        RequireValid(limits.SoftFiles, limits.HardFiles, "files");

        // The first quota changes the format of the rows.
        if (call.Gateway.Gateways.Others.FirstOrDefault(other => other is { GoneSince: null, Record.KnowsQuotas: false }) is { } older)
            throw new ApiException(409, $"gateway {older.Name} is of a version without quotas", "upgrade it first");

        var status = await call.Tree.Quotas.SetAsync(account, limits);
        if (status == FileStatus.TooManyLinks)
        {
            throw new ApiException(
                409, $"at most {QuotaTable.DirectoriesMax} directories have a quota, and {QuotaDirectories.DepthMax} within each other");
        }

        ApiException.Require(status, call["name"]);
    }

    private static void RequireValid(long soft, long hard, string unit)
    {
        if (soft < 0 || hard < 0) throw ApiException.Invalid("a limit must not be negative");
        if (hard > 0 && soft > hard)
            throw ApiException.Invalid($"the soft limit of {soft:N0} {unit} would be above the hard limit of {hard:N0}; set both");
    }

    private static uint? GidOf(ImmutableDictionary<string, uint> groups, string name) =>
        GroupName.Find(groups, name) is { } found ? groups[found] : null;

    private static async Task<AccountId> FindAsync(ApiCall call)
    {
        var (kind, name) = (call["kind"], call["name"]);
        if (name.Length == 0) throw ApiException.Invalid("the name is missing; the root directory is /");
        if (kind == "directory")
            return AccountId.OfDirectory((await new FileVisit(call.Tree, Caller.Root, call.Aborted).FindAsync(name)).Inode.Number);

        uint? id = kind switch
        {
            "user" => (await call.Gateway.Users.FindAsync(name, call.Aborted))?.Uid ?? (name == UserSnapshot.RootName ? 0 : null),
            "group" => GidOf((await call.Gateway.Administration.ReadAsync(call.Aborted)).Groups, name),
            _ => throw ApiException.Invalid("a quota is of a directory, a user or a group"),
        };
        id ??= uint.TryParse(name, out var number) ? number : throw ApiException.Missing(kind, name);
        return new AccountId(kind == "user" ? QuotaKind.User : QuotaKind.Group, id.Value);
    }
}
