using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Restores;

/// <summary>A point of a backup as a restore reads it. Two implementations: that of the gateway, and that of the tests.</summary>
internal interface IBackedUpFiles : IAsyncDisposable
{
    BackupOrigin Origin { get; }

    /// <summary>When the volume had this state, in seconds since 1970.</summary>
    long Second { get; }

    /// <summary>Their inode numbers may belong to other files in the present volume.</summary>
    IRowView OpenRows();

    /// <summary>False if the backup does not even list the slice.</summary>
    bool Has(SliceRef slice);

    /// <summary>Null if the backup has no intact copy. Any thread.</summary>
    /// <exception cref="BackupException">The backup cannot be read.</exception>
    Task<byte[]?> ReadAsync(SliceRef slice, CancellationToken cancellation);
}
