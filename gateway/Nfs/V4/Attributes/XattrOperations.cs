using Gateway.FileSystem;
using Gateway.Nfs.V4.Sessions;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Attributes;

/// <summary>GETXATTR, SETXATTR, LISTXATTRS and REMOVEXATTR: RFC 8276 §8.4. They are the extended attributes that SMB has too.</summary>
/// <remarks>Names come without "user.". Unlike in SMB, their case counts, and a value may be empty.</remarks>
internal static class XattrOperations
{
    public static async ValueTask<Nfs4Status> GetAsync(Compound compound)
    {
        var name = compound.Input.ReadOpaque();
        if (CheckName(name) is var refusal and not Nfs4Status.Ok) return refusal;
        var (status, all) = await ReadAsync(compound);
        if (status != Nfs4Status.Ok) return status;
        if (all.FirstOrDefault(one => one.Name.Span.SequenceEqual(name.Span)) is not { } found) return Nfs4Status.NoExtendedAttribute;
        compound.Output.WriteOpaque(found.Value.Span);
        return Nfs4Status.Ok;
    }

    // The cookie is the number of the names so far. As on local file systems, a change meanwhile may hide one.
    public static async ValueTask<Nfs4Status> ListAsync(Compound compound)
    {
        var (args, output) = (ListXattrs4Args.Read(ref compound.Input), compound.Output);
        var (status, all) = await ReadAsync(compound);
        if (status != Nfs4Status.Ok) return status;
        if (args.Cookie > (ulong)all.Count) return Nfs4Status.BadCookie;
        var room = (long)args.BytesMax - ListXattrs4Args.EmptyBytes;
        var names = all.Skip((int)args.Cookie).Select(one => one.Name).TakeWhile(name => (room -= (name.Length + 7) & ~3) >= 0).ToList();
        if (room < 0 && names.Count == 0) return Nfs4Status.TooSmall;
        output.WriteUInt64(args.Cookie + (ulong)names.Count);
        output.WriteInt32(names.Count);
        names.ForEach(name => output.WriteOpaque(name.Span));
        output.WriteBoolean(room >= 0);
        return Nfs4Status.Ok;
    }

    public static ValueTask<Nfs4Status> SetAsync(Compound compound)
    {
        var args = SetXattr4Args.Read(ref compound.Input);
        return args.Option > SetXattr4Args.Replace ? new(Nfs4Status.Invalid)
            : args.Value.Length > FileSystemLimits.ExtendedAttributesBytesMax ? new(Nfs4Status.ExtendedAttributeTooBig)
            : ChangeAsync(
                compound, args.Name, args.Value.ToArray(),
                args.Option == SetXattr4Args.Either ? null : args.Option == SetXattr4Args.Replace);
    }

    public static ValueTask<Nfs4Status> RemoveAsync(Compound compound) =>
        ChangeAsync(compound, compound.Input.ReadOpaque(), null, exists: true);

    private static Nfs4Status CheckName(ReadOnlyMemory<byte> name) =>
        name.Length > FileSystemLimits.ExtendedAttributeNameBytesMax ? Nfs4Status.NameTooLong
        : name.IsEmpty || name.Span.Contains((byte)0) ? Nfs4Status.Invalid
        : Nfs4Status.Ok;

    private static async ValueTask<(Nfs4Status Status, IReadOnlyList<ExtendedAttribute> All)> ReadAsync(Compound compound)
    {
        var place = compound.Current;
        if (!place.IsInVolume) return (Nfs4Status.Ok, []);
        var access = await place.At.AccessAsync(place.Inode, AccessRights.Read, compound.Call.Aborted);
        if (access.Granted == AccessRights.None) return (access.Status == FileStatus.Ok ? Nfs4Status.Access : access.Status.ToNfs4(), []);
        var found = await place.Tree.Attributes.ReadExtendedAsync(place.Inode, compound.Call.Aborted);
        return (found.Status.ToNfs4(), found.Attributes);
    }

    private static async ValueTask<Nfs4Status> ChangeAsync(Compound compound, ReadOnlyMemory<byte> name, byte[]? value, bool? exists)
    {
        if (CheckName(name) is var refusal and not Nfs4Status.Ok) return refusal;
        var (place, reply) = (compound.Current, SlotReply.Of(compound, (output, result) => result.Inode.ToNfs4().Write(output)));
        var changed = await place.Tree.Attributes.ChangeExtendedAsync(
            place.Inode, new(name.ToArray(), value, exists), place.At.Caller, reply);
        return changed.Status == FileStatus.NoEntry ? Nfs4Status.NoExtendedAttribute : reply.Answer(compound, changed.Status);
    }
}
