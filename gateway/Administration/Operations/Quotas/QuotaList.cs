using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Identity.Users;

namespace Gateway.Administration.Operations.Quotas;

/// <summary>The quotas of a volume.</summary>
/// <param name="IsCounting">Files that existed before a quota was set are still being counted.</param>
internal sealed record QuotaList(IReadOnlyList<QuotaReport> Items, bool IsCounting)
{
    public static async Task<QuotaList> ReadAsync(GatewayParts gateway, FileTree tree, CancellationToken cancellation)
    {
        var isCounting = tree.Quotas.IsCounting;
        var accounts = tree.Quotas.List(UserList.UsersMax);
        var ids = accounts.Where(one => one.Id.Kind != QuotaKind.Directory).Select(one => (uint)one.Id.Number);
        await gateway.Users.Lookup.LearnAsync(ids, cancellation);
        var quotas = accounts.Select(one => new QuotaReport(
            one.Id.Kind, gateway.NameOf(one.Id, tree), long.CreateSaturating(one.Account.Bytes.Used), (long)one.Account.Files.Used,
            one.Account.Limits, one.Account.GraceEnds));
        var waiting = tree.Quotas.ListWaiting()
            .Select(one => new QuotaReport(QuotaKind.Directory, one.Path, 0, 0, one.Limits, null, IsMissing: true));

        // A removed directory keeps its account while it is open.
        return new QuotaList([.. quotas.Where(quota => InodePath.IsWhole(quota.Name)), .. waiting], isCounting);
    }
}

/// <param name="Kind">What the quota applies to.</param>
/// <param name="Name">The path, user or group.</param>
/// <param name="Bytes">The space used.</param>
/// <param name="Files">The number of files.</param>
/// <param name="Limits">The limits.</param>
/// <param name="GraceEnds">When an exceeded soft limit begins to be enforced.</param>
/// <param name="IsMissing">The directory was removed. A new one at its path gets the quota.</param>
internal sealed record QuotaReport(
    QuotaKind Kind, string Name, long Bytes, long Files, QuotaLimits Limits, DateTimeOffset? GraceEnds, bool IsMissing = false);
