using Gateway.Administration.Api.Files;
using Gateway.Administration.Operations.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Quotas of directories, users and groups.</summary>
internal static class QuotaRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET volumes/{volume}/quotas", Role.Viewer, "quota list", "List the quotas, and the usage of all users and groups")
            .AtOwner().Answers(ListAsync),
        new Route(
            "PUT volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota set", "Limit a directory, a user or a group. 0 is no limit")
            .AtOwner().Does<QuotaLimits>((call, limits) => SetAsync(call, QuotaChange.To(limits))),
        new Route("PATCH volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota set", "Change only the limits that are given")
            .AtOwner().Answers<QuotaChange, QuotaChanged>(SetAsync),
        new Route("DELETE volumes/{volume}/quotas/{kind}?name", Role.Operator, "quota remove", "Remove a quota")
            .AtOwner().Does(RemoveAsync),
    ];

    private static async Task<QuotaList> ListAsync(ApiCall call)
    {
        var (volume, mask) = (call.RequireServedVolume(), new PathMask(call));
        var list = await call.Operations.Quotas.ListAsync(volume, call.Aborted);
        var shown = list.Items.Select(one => one.Kind == QuotaKind.Directory ? one with { Name = mask.Apply(volume, one.Name) } : one);
        return list with { Items = [.. shown] };
    }

    private static async Task<QuotaChanged> SetAsync(ApiCall call, QuotaChange change)
    {
        var done = await call.Operations.Quotas.SetAsync(call.RequireServedVolume(), TargetOf(call), change, call.Aborted);
        var now = done.Limits;
        call.Subject = $"bytes: soft {now.SoftBytes}, hard {now.HardBytes}; files: soft {now.SoftFiles}, hard {now.HardFiles}";
        return done;
    }

    private static Task RemoveAsync(ApiCall call) =>
        call.Operations.Quotas.RemoveAsync(call.RequireServedVolume(), TargetOf(call), call.Aborted);

    private static QuotaTarget TargetOf(ApiCall call) => call["kind"] switch
    {
        "directory" => new(QuotaKind.Directory, call["name"]),
        "user" => new(QuotaKind.User, call["name"]),
        "group" => new(QuotaKind.Group, call["name"]),
        _ => throw ApiException.Invalid("the kind must be directory, user or group"),
    };
}
