using System.Security.Cryptography;
using System.Text.Json;

namespace Gateway.Replication.Backups;

/// <summary>The only object in plain text. It says that a location has a backup, and tells a wrong key from damage.</summary>
internal sealed record BackupMarker
{
    public const string Name = "nasgate-backup";
    public const int BytesMax = 4096;
    public const int FormatNow = 1;

    public required int Format { get; init; }

    public required Guid Id { get; init; }

    public required byte[] KeyCheck { get; init; }

    public static BackupMarker Of(Guid id, RecoveryKey key) =>
        new() { Format = FormatNow, Id = id, KeyCheck = key.Derive($"{Name} {id:D}") };

    /// <summary>Null if the bytes are something else.</summary>
    /// <exception cref="BackupException">It has a later format.</exception>
    public static BackupMarker? Read(ReadOnlySpan<byte> content, IBackupTarget target) =>
        BackupJson.Read(content, BackupJson.Default.BackupMarker, FormatNow, target);

    public bool IsOf(RecoveryKey key) => CryptographicOperations.FixedTimeEquals(KeyCheck, Of(Id, key).KeyCheck);

    public byte[] ToUtf8() => [.. JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.BackupMarker), (byte)'\n'];
}
