using System.Security.Cryptography;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Reads the volume's identity. In a new volume, creates it and the root directory.</summary>
/// <param name="owner">The uid that owns a new root directory.</param>
internal sealed class InitializeVolumeMutation(uint owner) : Mutation
{
    private readonly byte[] _secrets = RandomNumberGenerator.GetBytes(16 + HandleSeal.KeyBytes);

    public VolumeIdentity Identity { get; private set; } = new(Guid.Empty, new byte[HandleSeal.KeyBytes], 0);

    /// <summary>A full volume must open, so that files can be removed.</summary>
    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        if (context.TryGet(RowKeys.Volume, out var row))
        {
            Identity = VolumeIdentity.Read(row);
            return;
        }

        var clock = context.ClockNanoseconds;
        Identity = new VolumeIdentity(new Guid(_secrets.AsSpan(0, 16)), _secrets[16..], Inode.GenerationAt(clock));
        Span<byte> made = stackalloc byte[VolumeIdentity.Bytes];
        Identity.Write(made);
        context.Put(RowKeys.Volume, made);
        InodeRows.PutCounters(context, new Counters(InodeId.RootInode + 1, 1));
        InodeRows.Put(context, InodeId.RootInode, new Inode
        {
            Type = InodeType.Directory,
            Mode = TeamGroup.RootMode,
            Uid = owner,
            Gid = TeamGroup.Gid,
            Generation = Identity.RootGeneration,
            Links = 2,
            Size = InodeSizes.DirectoryBytes,
            Used = InodeSizes.DirectoryBytes,
            Parent = InodeId.RootInode,
            NextCookie = FileSystemLimits.FirstEntryCookie,
            AccessTime = clock,
            ModifyTime = clock,
            ChangeTime = clock,
            BirthTime = clock,
        });
    }
}
