using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Attributes;

/// <summary>What the attributes of one file are made from. Parts that were not wanted are missing.</summary>
internal readonly record struct Described
{
    /// <summary>The rest is valid only with Ok.</summary>
    public Nfs4Status Status { get; init; }

    public InodeAttributes Inode { get; init; }

    public Nfs3Handle Handle { get; init; }

    public FileSystemStatistics Space { get; init; }

    /// <summary>A read-only directory in the file system 0. Its change time only serves as its change attribute.</summary>
    public static Described Of(PseudoDirectory pseudo) => new()
    {
        Handle = pseudo.Handle,
        Inode = new InodeAttributes
        {
            Inode = new InodeId(pseudo.FileId, 0),
            Type = InodeType.Directory,
            Mode = 0b101_101_101,
            Links = 2,
            Uid = 0,
            Gid = 0,
            Size = 4096,
            Used = 0,
            Device = default,
            FileSystemId = 0,
            AccessTime = default,
            ModifyTime = new Timestamp(pseudo.Change),
            ChangeTime = new Timestamp(pseudo.Change),
            BirthTime = default,
        },
    };

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Described> ReadAsync(Place place, Nfs4Bitmap wanted, CancellationToken cancellation)
    {
        if (place.Pseudo is { } pseudo) return Of(pseudo);
        if (wanted.Overlaps(AttributeWriter.Space))
        {
            var (status, space, inode) = await place.At.ReadSpaceAsync(place.Inode, cancellation);
            return new() { Status = status.ToNfs4(), Inode = inode ?? default, Handle = place.Handle, Space = space };
        }

        var found = await place.Tree.Attributes.GetAsync(place.Inode, cancellation);
        return new() { Status = found.Status.ToNfs4(), Inode = found.Attributes, Handle = place.Handle };
    }
}
