using Gateway.Api.Files;
using Gateway.FileSystem.Tables;
using Gateway.Operations;
using Gateway.Users;

namespace Gateway.Api.Resources;

internal static class QuotaLists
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
