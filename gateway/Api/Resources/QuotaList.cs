using Gateway.Api.Files;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>The quotas of a volume.</summary>
/// <param name="IsCounting">Files that were there before a quota are still being added.</param>
internal sealed record QuotaList(IReadOnlyList<QuotaReport> Items, bool IsCounting)
{
    public static QuotaList Of(ApiCall call)
    {
        var tree = call.Tree;
        var isCounting = tree.Quotas.IsCounting;
        var quotas = tree.Quotas.List(UserList.UsersMax).Select(one => new QuotaReport(
            one.Id.Kind, call.Gateway.NameOf(one.Id, tree), long.CreateSaturating(one.Account.Bytes.Used), (long)one.Account.Files.Used,
            one.Account.Limits, one.Account.GraceEnds));

        var waiting = tree.Quotas.ListWaiting()
            .Select(one => new QuotaReport(QuotaKind.Directory, one.Path, 0, 0, one.Limits, null, IsMissing: true));

        // A removed directory keeps its account while it is open.
        var mask = new PathMask(call);
        var shown = quotas.Where(quota => InodePath.IsWhole(quota.Name)).Concat(waiting)
            .Select(quota => quota.Kind == QuotaKind.Directory ? quota with { Name = mask.Apply(call["volume"], quota.Name) } : quota);
        return new QuotaList([.. shown], isCounting);
    }
}

/// <param name="GraceEnds">When a soft limit that is passed begins to bind.</param>
/// <param name="IsMissing">The directory was removed. The next one of its path gets the quota.</param>
internal sealed record QuotaReport(
    QuotaKind Kind, string Name, long Bytes, long Files, QuotaLimits Limits, DateTimeOffset? GraceEnds, bool IsMissing = false);
