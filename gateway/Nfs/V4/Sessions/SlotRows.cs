using System.Buffers.Binary;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Nfs.V4.Sessions;

/// <summary>The last change that each slot has made in a volume, with its reply so far. Values are XDR.</summary>
/// <remarks>
/// <code>
/// '4' | 'r' | session (16) | slot (1)     1 | clock (8) | sequence | hash (16) | operations done | current | saved | results
/// current, saved                          handle | has a stateid | stateid
/// </code>
/// </remarks>
internal static class SlotRows
{
    private const uint Version = 1;
    private const int RowsPerMutation = 1024;

    /// <summary>No client repeats a request after so long, because its session would have ended.</summary>
    private static readonly long AgeNanosecondsMax = 2 * ClientLeases.AbsenceMax.Ticks * TimeSpan.NanosecondsPerTick;

    private static ReadOnlySpan<byte> Prefix => [RowKeys.Nfs4Prefix, (byte)'r'];

    public static void Put(MutationContext rows, in Sequence4Args request, SlotRow row)
    {
        using var writer = new XdrWriter();
        writer.WriteUInt32(Version);
        writer.WriteInt64(rows.ClockNanoseconds);
        writer.WriteUInt32(request.Sequence);
        writer.WriteUInt128(row.Hash);
        writer.WriteUInt32(row.Done);
        row.Current.Write(writer);
        row.Saved.Write(writer);
        writer.WriteOpaque(row.Results.Span);
        rows.Put(KeyOf(request), writer.WrittenSpan);
    }

    /// <summary>Null unless the row has exactly this number. Requests without a change may have wrapped it around.</summary>
    public static SlotRow? Find(FileTree tree, in Sequence4Args request)
    {
        using var rows = tree.Store.OpenSnapshot();
        if (!rows.TryGet(KeyOf(request), out var value)) return null;
        var input = new XdrInput(value.ToArray());
        var (version, _, sequence) = (input.ReadUInt32(), input.ReadUInt64(), input.ReadUInt32());
        var row = new SlotRow(
            input.ReadUInt128(), input.ReadUInt32(), SavedPlace.Read(ref input), SavedPlace.Read(ref input), input.ReadOpaque());
        if (version != Version || !input.IsComplete) throw new InvalidDataException("A row of an NFSv4 slot is malformed.");
        return sequence == request.Sequence ? row : null;
    }

    /// <summary>Deletes the rows of a session that has ended. If that fails, <see cref="SweepAsync"/> finds them.</summary>
    public static Task DeleteAsync(FileTree tree, UInt128 session) => DeleteAsync(tree, PrefixOf(session), _ => true);

    /// <summary>Deletes the rows that sessions have left while the volume was elsewhere.</summary>
    public static Task SweepAsync(FileTree tree, long now) =>
        DeleteAsync(tree, Prefix.ToArray(), clock => Math.Abs(now - clock) > AgeNanosecondsMax);

    private static async Task DeleteAsync(FileTree tree, byte[] prefix, Func<long, bool> isOver)
    {
        List<byte[]> keys;
        using (var rows = tree.Store.OpenSnapshot()) keys = List(rows, prefix, isOver);
        foreach (var some in keys.Chunk(RowsPerMutation))
        {
            await tree.Store.ExecuteAsync(new RowsMutation(rows =>
            {
                foreach (var key in some.Where(key => rows.TryGet(key, out var row) && isOver(ClockOf(row)))) rows.Delete(key);
            }));
        }
    }

    private static List<byte[]> List(IRowReader rows, byte[] prefix, Func<long, bool> isOver)
    {
        var keys = new List<byte[]>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(prefix); more && cursor.Key.StartsWith(prefix); more = cursor.MoveNext())
        {
            if (isOver(ClockOf(cursor.Value))) keys.Add(cursor.Key.ToArray());
        }

        return keys;
    }

    private static long ClockOf(ReadOnlySpan<byte> row) => BinaryPrimitives.ReadInt64BigEndian(row[sizeof(uint)..]);

    private static byte[] PrefixOf(UInt128 session)
    {
        byte[] prefix = [.. Prefix, .. new byte[16]];
        BinaryPrimitives.WriteUInt128BigEndian(prefix.AsSpan(Prefix.Length), session);
        return prefix;
    }

    private static byte[] KeyOf(in Sequence4Args request) => [.. PrefixOf(request.Session), (byte)request.Slot];
}

/// <param name="Done">The number of operations up to the change, with SEQUENCE and the change itself.</param>
/// <param name="Results">Theirs, without that of SEQUENCE.</param>
internal sealed record SlotRow(UInt128 Hash, uint Done, SavedPlace Current, SavedPlace Saved, ReadOnlyMemory<byte> Results);

/// <summary>What a row has of a <see cref="Place"/>.</summary>
internal readonly record struct SavedPlace(Nfs3Handle Handle, Nfs4Stateid? Stateid)
{
    public static SavedPlace Of(in Place place) => new(place.Handle, place.Stateid);

    public static SavedPlace Read(ref XdrInput input) => new(
        new Nfs3Handle(input.ReadOpaque(Nfs3Protocol.HandleBytesMax).Span), input.ReadBoolean() ? Nfs4Stateid.Read(ref input) : null);

    /// <summary>None if the caller is no longer admitted.</summary>
    public Place Open(Compound compound) =>
        Handle.Length > 0 && compound.Enter(Handle.Span, out var place) == Nfs4Status.Ok ? place with { Stateid = Stateid } : default;

    public void Write(XdrWriter writer)
    {
        writer.WriteOpaque(Handle.Span);
        writer.WriteBoolean(Stateid is not null);
        Stateid?.Write(writer);
    }
}
