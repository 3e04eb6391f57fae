using Gateway.Administration.Operations;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Settings;

namespace Gateway.Administration.Api.Files;

/// <summary>Limits a restore to what its caller could do through a share (ADR 45).</summary>
internal static class OwnRestore
{
    /// <summary>Checks the way to the path, now and then. The file system checks what is there.</summary>
    public static async Task<RestoreOrder> LimitAsync(ApiCall call, RestoreOrder order)
    {
        var writable = SharedFolders.Of(call, call["volume"]).Writable;
        var visit = FileVisit.Of(call) with { Within = writable };
        if (writable.DepthOf(VolumePath.Split(order.Path)) < 0)
            throw new ApiException(403, $"{order.Path} is not in a share that can be changed", "download the earlier version instead");

        var now = await visit.WalkAsync(order.Path);
        if (now.Status is not (FileStatus.NoEntry or FileStatus.PathNotFound)) ApiException.Require(now.Status, order.Path);
        var at = order.Second is { } second ? PointInTimeText.Format(second) : order.Snapshot!;
        var then = await visit.At(at).WalkAsync(order.Path);
        if (then.Status is FileStatus.NoEntry or FileStatus.PathNotFound)
            throw new ApiException(404, $"{order.Path} did not exist at {at}", "choose another time");

        ApiException.Require(then.Status, order.Path);
        return order with { OnBehalfOf = visit.Caller };
    }
}
