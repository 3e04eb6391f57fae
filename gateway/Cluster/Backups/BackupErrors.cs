using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

internal static class BackupErrors
{
    public static OperationException ToOperation(this BackupException error) => new(
        error.Fault switch
        {
            BackupFault.Unreachable => ErrorCode.Unavailable,
            BackupFault.Full => ErrorCode.NoSpace,
            BackupFault.NotFound => ErrorCode.NotFound,
            BackupFault.WrongKey => ErrorCode.Invalid,
            BackupFault.Damaged => ErrorCode.DataLoss,
            _ => ErrorCode.Conflict,
        },
        error.Message);
}
