namespace Gateway.Replication.Backups;

/// <summary>A backup cannot be written or read. The message is one line for the user, and holds no key.</summary>
public sealed class BackupException(BackupFault fault, string message, Exception? inner = null)
    : Exception(message.ReplaceLineEndings(" "), inner)
{
    public BackupFault Fault { get; } = fault;

    internal static BackupException Damaged(string name, string problem) => new(BackupFault.Damaged, $"{name} in the backup {problem}");

    internal static BackupException TooNew(IBackupTarget target) =>
        new(BackupFault.TooNew, $"the backup in {target.Location} needs a newer version of Nasgate");
}

public enum BackupFault
{
    /// <summary>The target or the volume does not answer. That says nothing about what it has.</summary>
    Unreachable,

    /// <summary>The target refuses the credentials or the request, or lacks a feature.</summary>
    Refused,

    Full,

    /// <summary>The location has no backup, or another one, or no point for the request.</summary>
    NotFound,

    WrongKey,

    /// <summary>A later version has written it.</summary>
    TooNew,

    /// <summary>The target has answered, and an object is missing, cut or altered.</summary>
    Damaged,

    /// <summary>A higher writer has begun.</summary>
    Superseded,
}
