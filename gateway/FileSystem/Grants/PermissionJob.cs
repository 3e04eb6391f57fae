using System.Collections.Frozen;
using System.Text;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.Grants;

/// <summary>
/// A change of permissions. That of a tree has a row from its first step to its last, so the next owner of the volume can finish it.
/// </summary>
/// <param name="Top">The file or directory.</param>
/// <param name="Path">For reports.</param>
internal sealed record PermissionJob(InodeId Top, string Path)
{
    private const byte Version = 1;

    /// <summary>Tells jobs apart.</summary>
    public long Id { get; init; }

    /// <summary>History shows the state before the change at this second; 0 without history.</summary>
    public long Undo { get; init; }

    public bool IsRecursive { get; init; }

    /// <summary>It was read from its row, so a part of the tree may have been changed already.</summary>
    public bool IsResumed { get; init; }

    public IReadOnlyList<Grant> Grants { get; init; } = [];

    /// <summary>All other entries are removed, and everything below follows the top, also what had its own ACL.</summary>
    public bool Replaces { get; init; }

    /// <summary>The top follows its parent again. It has no grants then.</summary>
    public bool Inherits { get; init; }

    /// <summary>With <see cref="Inherits"/>: the top was moved, and only what follows is changed. Such a job has no row.</summary>
    public bool IsOfMove { get; init; }

    /// <summary>The top gets this limit. None leaves it as it is.</summary>
    public ShareLimit Limit { get; init; }

    public uint? Owner { get; init; }

    /// <summary>Those whose entries an undo restores. Null if it must restore everything.</summary>
    public Trustee[]? UndoOnly => !Replaces && Owner is null && Grants.Count > 0 ? [.. Grants.Select(one => one.Trustee)] : null;

    /// <summary>Root gets the top, whose owner would otherwise stay above its list after leaving a group.</summary>
    public bool TakesTop { get; init; }

    /// <summary>False if only owners change.</summary>
    public bool ChangesLists => Grants.Count > 0 || Replaces || Inherits || Limit != ShareLimit.None;

    /// <summary>
    /// The permissions of this moment are restored: those of the trustees of <see cref="Grants"/>, or all if there are none. Only its
    /// number and its run are used.
    /// </summary>
    public Moment? Source { get; init; }

    /// <summary>Who could read the top before. It decides about what neither follows nor has its own ACL yet.</summary>
    public IReadOnlyList<Trustee> Readers { get; init; } = [];

    /// <summary>Those of them who could write.</summary>
    public IReadOnlyList<Trustee> Writers { get; init; } = [];

    /// <summary>The users who lose the right to write at the top. Root gets their files, because an owner may do anything.</summary>
    public IReadOnlySet<uint> Demoted { get; init; } = FrozenSet<uint>.Empty;

    /// <summary>The inodes of directories that are left out, with all that is in them.</summary>
    public IReadOnlyList<ulong> Excluded { get; init; } = [];

    public static PermissionJob? Find(IRowReader rows)
    {
        if (!rows.TryGet(RowKeys.PermissionJob, out var row)) return null;
        if (row.IsEmpty || row[0] != Version) throw new InvalidDataException("The row of a change of permissions is malformed.");

        using var reader = new BinaryReader(new MemoryStream(row[1..].ToArray()), Encoding.UTF8);
        var job = new PermissionJob(new InodeId(reader.ReadUInt64(), reader.ReadUInt32()), reader.ReadString())
        {
            IsRecursive = true,
            IsResumed = true,
            Id = reader.ReadInt64(),
            Undo = reader.ReadInt64(),
            Replaces = reader.ReadBoolean(),
            Owner = reader.ReadBoolean() ? reader.ReadUInt32() : null,
            Source = reader.ReadBoolean() ? new Moment(0, reader.ReadUInt32(), 0, reader.ReadUInt32()) : null,
            Grants = ReadList(() => new Grant(ReadTrustee(), reader.ReadBoolean() ? (AccessLevel)reader.ReadByte() : null)),
            Readers = ReadList(ReadTrustee),
            Demoted = ReadList(reader.ReadUInt32).ToHashSet(),
            Excluded = ReadList(reader.ReadUInt64),
        };

        // The row of an earlier version ends here.
        return reader.BaseStream.Position == reader.BaseStream.Length ? job : job with
        {
            Inherits = reader.ReadBoolean(),
            Replaces = reader.ReadBoolean(),
            TakesTop = reader.ReadBoolean(),
            Limit = (ShareLimit)reader.ReadByte(),
            Writers = ReadList(ReadTrustee),
        };

        Trustee ReadTrustee() => new((TrusteeKind)reader.ReadByte(), reader.ReadUInt32());
        List<T> ReadList<T>(Func<T> read) => [.. Enumerable.Range(0, reader.ReadUInt16()).Select(_ => read())];
    }

    public byte[] ToRow()
    {
        using var row = new MemoryStream();
        using var writer = new BinaryWriter(row, Encoding.UTF8);
        writer.Write(Version);
        writer.Write(Top.Number);
        writer.Write(Top.Generation);
        writer.Write(Path);
        writer.Write(Id);
        writer.Write(Undo);

        // An earlier version knows nothing of inheriting, and would replace every list with an empty one.
        writer.Write(Replaces && !Inherits);
        WriteOptional(Owner, writer.Write);
        WriteOptional(Source, moment =>
        {
            writer.Write(moment.Number);
            writer.Write(moment.Run);
        });
        WriteList(Grants, grant =>
        {
            WriteTrustee(grant.Trustee);
            WriteOptional((byte?)grant.Level, writer.Write);
        });
        WriteList(Readers, WriteTrustee);
        WriteList(Demoted, writer.Write);
        WriteList(Excluded, writer.Write);
        writer.Write(Inherits);
        writer.Write(Replaces);
        writer.Write(TakesTop);
        writer.Write((byte)Limit);
        WriteList(Writers, WriteTrustee);
        return row.ToArray();

        void WriteTrustee(Trustee trustee)
        {
            writer.Write((byte)trustee.Kind);
            writer.Write(trustee.Id);
        }

        void WriteOptional<T>(T? value, Action<T> write)
            where T : struct
        {
            writer.Write(value is not null);
            if (value is { } present) write(present);
        }

        void WriteList<T>(IReadOnlyCollection<T> items, Action<T> write)
        {
            writer.Write(checked((ushort)items.Count));
            foreach (var item in items) write(item);
        }
    }
}
