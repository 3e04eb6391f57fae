using Gateway.FileSystem.Security;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Access;

/// <summary>The ids and groups of a user in a token. Each group takes about two bytes, so that a thousand fit into a header.</summary>
internal static class PackedIds
{
    /// <summary>Encoded twice in Base64, this leaves 1.5 of the 8 KiB of a request's headers.</summary>
    public const int BytesMax = 3400;

    public static byte[] Pack(AuthenticatedUser user)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(user.Uid);
        writer.Write(user.Gid);
        WriteSet(writer, user.Groups);
        foreach (var domain in user.OtherSids.GroupBy(sid => new Sid(sid.Authority, sid.SubAuthorities[..^1]), sid => sid.RelativeId))
        {
            writer.Write(domain.Key.ToString());
            WriteSet(writer, [.. domain]);
        }

        return bytes.ToArray();
    }

    /// <param name="bytes">From a token whose signature was checked.</param>
    public static AuthenticatedUser Unpack(string name, byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var (uid, gid, groups, others) = (reader.ReadUInt32(), reader.ReadUInt32(), ReadSet(reader), new List<Sid>());
        while (reader.BaseStream.Position < bytes.Length)
        {
            var domain = Sid.Parse(reader.ReadString());
            others.AddRange(ReadSet(reader).Select(domain.With));
        }

        return new AuthenticatedUser { Name = name, Uid = uid, Gid = gid, Groups = groups, OtherSids = others };
    }

    private static void WriteSet(BinaryWriter writer, IReadOnlyList<uint> ids)
    {
        var last = 0u;
        writer.Write7BitEncodedInt(ids.Count);
        foreach (var id in ids.Order())
        {
            writer.Write7BitEncodedInt64(id - last);
            last = id;
        }
    }

    private static List<uint> ReadSet(BinaryReader reader)
    {
        var last = 0u;
        return [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => last += (uint)reader.Read7BitEncodedInt64())];
    }
}
