using System.Net;
using Gateway.FileSystem;
using Gateway.Replication.Standby;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting;

// Log messages of hosting: event ids 1 to 99.
internal static partial class Log
{
    [LoggerMessage(5, LogLevel.Warning, "Some written data could not be flushed before the volume was closed: {Status}.")]
    public static partial void FlushIncomplete(ILogger logger, string status);

    [LoggerMessage(
        10, LogLevel.Warning, "FSCTL_SMBTORTURE is enabled: clients can make this server violate the protocol. Use it only for tests.")]
    public static partial void OffersTestControls(ILogger logger);

    [LoggerMessage(6, LogLevel.Warning, "This standby gateway would currently fail to serve a volume: {Cause}")]
    public static partial void CouldNotServe(ILogger logger, string cause);

    [LoggerMessage(
        9, LogLevel.Warning,
        "Node {Node} of volume {Volume} is {Role} and stays so, regardless of the settings. Only a membership change alters its role.")]
    public static partial void OtherRole(ILogger logger, string node, string volume, string role);

    [LoggerMessage(11, LogLevel.Information, "Warm-up done in {Milliseconds} ms.")]
    public static partial void Rehearsed(ILogger logger, long milliseconds);

    [LoggerMessage(
        13, LogLevel.Warning,
        "Client {Client} cannot mount volume {Volume} here: gateway {Owner} serves it at {Place}. See `nasgate status` for the address.")]
    public static partial void MountedElsewhere(ILogger logger, IPAddress client, string volume, string owner, string place);

    [LoggerMessage(70, LogLevel.Information, "Asked gateway {Gateway} to take over volume {Volume}, to spread the load: {Outcome}.")]
    public static partial void Balanced(ILogger logger, string volume, string gateway, MoveOutcome outcome);

    [LoggerMessage(14, LogLevel.Information, "Volume {Volume} was deleted: it is no longer served, and its rows are removed.")]
    public static partial void VolumeDeleted(ILogger logger, string volume);

    [LoggerMessage(15, LogLevel.Warning, "Cannot remove the unused rows in {Path}: {Cause}")]
    public static partial void RowsLeft(ILogger logger, string path, string cause);

    [LoggerMessage(16, LogLevel.Information, "Node {Node} has removed its copy of the deleted volume {Volume}.")]
    public static partial void CopyGone(ILogger logger, string node, string volume);

    [LoggerMessage(20, LogLevel.Warning, "Volume {Volume} keeps no history until it is next started: {Status}")]
    public static partial void NoHistory(ILogger logger, string volume, FileStatus status);

    [LoggerMessage(12, LogLevel.Warning, "Warm-up failed, so the first takeover will take longer: {Cause}")]
    public static partial void NotRehearsed(ILogger logger, string cause);

    [LoggerMessage(
        19, LogLevel.Warning,
        "The control plane has duplicate user names: {Names}. The first user of each name is in effect. The next change to a user "
        + "removes the others.")]
    public static partial void UsersRepeated(ILogger logger, string names);

    [LoggerMessage(29, LogLevel.Warning, "{Outcome}")]
    public static partial void RestoreResumed(ILogger logger, string outcome);

    [LoggerMessage(5012, LogLevel.Warning, "Node {Node} is down: {Problem}. It starts as soon as its disk can be used.")]
    public static partial void DiskUnusable(ILogger logger, string node, string problem);

    [LoggerMessage(5033, LogLevel.Warning, "User {User} has no folder in share {Share}: {Problem}.")]
    public static partial void NoPersonalFolder(ILogger logger, string user, string share, string problem);

    [LoggerMessage(5013, LogLevel.Warning, "The directory {Directory} of a removed disk is missing or could not be deleted.")]
    public static partial void DiskLeft(ILogger logger, string directory);

    [LoggerMessage(7600, LogLevel.Information, "Changed the keys of the computer account in {Realm}.")]
    public static partial void KeysRotated(ILogger logger, string realm);

    [LoggerMessage(7601, LogLevel.Warning,
        "The cluster's account may not read the groups of users, so a change of groups applies only with the next ticket. "
        + "Add it to the Windows Authorization Access Group.")]
    public static partial void GroupsHidden(ILogger logger);
}
