using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Hosting;
using Gateway.Smb.Opens;

namespace Gateway.Administration.Api.Resources;

/// <summary>The files that SMB clients have open at this gateway, and their locks.</summary>
internal static class SmbOpens
{
    public static IEnumerable<OpenReport> List(GatewayParts gateway) =>
        Of(gateway).Select(open => Describe(gateway, open, open.File!));

    public static IEnumerable<LockReport> ListLocks(GatewayParts gateway) =>
        from open in Of(gateway)
        from held in open.File!.Locks.List()
        let holder = Describe(gateway, open, open.File!)
        select new LockReport(
            holder.Id, "SMB", holder.User, holder.From, holder.Volume, holder.Path, LockReport.RangeOf(held.Range), held.Exclusive);

    public static async Task<bool> TryCloseAsync(GatewayParts gateway, string id)
    {
        if (Of(gateway).FirstOrDefault(one => SmbClients.IdOf(gateway, one.Id.Persistent) == id) is not { } open) return false;

        ApiException.Require(await open.CloseAsync(), "the file");
        return true;
    }

    public static IEnumerable<SmbOpen> Of(GatewayParts gateway) =>
        gateway.Server.Protocols?.Smb?.Opens.ListAll().Where(open => open.File is { IsClosed: false, Tree.IsHistorical: false }) ?? [];

    private static OpenReport Describe(GatewayParts gateway, SmbOpen open, Open file) => new(
        SmbClients.IdOf(gateway, open.Id.Persistent), gateway.Users.Lookup.NameOf(file.Caller.Uid), file.Caller.Origin?.Address ?? "",
        gateway.Trees.FirstOrDefault(one => one.Tree == file.Tree).Volume ?? "", file.Tree.Paths.TextOf(file.File.Number),
        (file.Access & (AccessMask.WriteData | AccessMask.AppendData)) != 0, open.Session is null,
        file.IsPersistent || (file.IsRecorded && file.Caching.CachesHandle));
}
