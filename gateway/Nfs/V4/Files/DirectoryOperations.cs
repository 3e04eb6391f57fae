using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.Nfs.Exports;
using Gateway.Nfs.V4.Attributes;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V4.Files;

/// <summary>READDIR, RFC 8881 §18.23. Cookies and verifiers are those of version 3, and "." and ".." are left out.</summary>
internal static class DirectoryOperations
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Nfs4Status> ReadDirAsync(Compound compound)
    {
        var (args, place) = (ReadDir4Args.Read(ref compound.Input), compound.Current);
        if (args.Wanted.Overlaps(AttributeWriter.WriteOnly)) return Nfs4Status.Invalid;
        if (args.Cookie is FileSystemLimits.CookieOfSelf or FileSystemLimits.CookieOfParent) return Nfs4Status.BadCookie;
        if (!ListingVerifier.IsKnown(args.Cookie, args.Verifier)) return Nfs4Status.NotSame;
        if (args.BytesMax < ReadDir4Args.EmptyBytes) return Nfs4Status.TooSmall;
        var list = new EntryList(compound, args with { Wanted = args.Wanted.Intersect(AttributeWriter.OfEntries(compound.MinorVersion)) });
        if (place.Pseudo is { } pseudo) return await ListAsync(compound, pseudo, args.Cookie, list);
        if (Junctions.MayExist(compound) && await AddJunctionsAsync(compound, list) is var refusal and not Nfs4Status.Ok) return refusal;
        if (args.Wanted.Has(Nfs4Attr.Locations)) list.Locations = Described.LocationsOf(place.At);
        if (args.Wanted.Overlaps(AttributeWriter.Space))
            list.Space = (await place.At.ReadSpaceAsync(place.Inode, compound.Call.Aborted)).Statistics;
        var read = await place.Tree.Directories.ListAsync(place.Inode, args.Cookie, list, place.At.Caller, compound.Call.Aborted);
        return read.Status == FileStatus.Ok ? list.End(read.EndOfDirectory) : read.Status.ToNfs4();
    }

    // Linux caches the handles of a listing, and would mount the directory of an inner export with the rule of the outer one.
    private static async ValueTask<Nfs4Status> AddJunctionsAsync(Compound compound, EntryList list)
    {
        var (status, junctions) = await Junctions.FindAsync(compound, child => child.IsExportFor(compound.Call.Peer));
        foreach (var junction in junctions)
        {
            var described = await DescribeAsync(compound, junction, list.Wanted);
            if (described?.Status == Nfs4Status.Moved && !list.Wanted.Has(Nfs4Attr.ReadDirError)) return Nfs4Status.Moved;
            list.Junctions.Add((junction.Path[^1], described));
        }

        return status;
    }

    // An export that is elsewhere is left out unless it has a referral. One that cannot be entered has only its error.
    private static async ValueTask<Nfs4Status> ListAsync(Compound compound, PseudoDirectory pseudo, ulong after, EntryList list)
    {
        list.ChooseEnd(ulong.MaxValue);
        foreach (var (index, child) in pseudo.List(compound.Call.Peer))
        {
            var cookie = FileSystemLimits.FirstEntryCookie + (ulong)index;
            if (cookie <= after || await DescribeAsync(compound, child, list.Wanted) is not { } described) continue;
            if (described.Status == Nfs4Status.Moved && !list.Wanted.Has(Nfs4Attr.ReadDirError)) return Nfs4Status.Moved;
            if (!list.TryAdd(cookie, child.Path[^1], described)) return list.End(isAtEnd: false);
        }

        return list.End(isAtEnd: true);
    }

    private static async ValueTask<Described?> DescribeAsync(Compound compound, PseudoDirectory child, Nfs4Bitmap wanted)
    {
        var place = compound.PlaceOf(child);
        var pseudo = await Described.ReadAsync(compound, place, wanted);
        if (place.Referral is not null || !child.IsExportFor(compound.Call.Peer)) return pseudo;
        if (compound.Exports.FindAt(child) is not { } export) return null;
        var (status, root) = await PathOperations.EnterAsync(compound, export);
        if (status == Nfs4Status.Ok && root.Unmet is not null) status = Nfs4Status.WrongSecurity;
        var described = status == Nfs4Status.Ok
            ? await Described.ReadAsync(compound, root, wanted)
            : new() { Status = status };
        return described.Status == Nfs4Status.Ok ? described : pseudo with { Status = described.Status };
    }

    /// <summary>Encodes entries into the reply while the file system walks over them.</summary>
    private sealed class EntryList(Compound compound, ReadDir4Args args) : DirectoryVisitor
    {
        private readonly XdrWriter _output = compound.Output;
        private readonly int _end = compound.Output.Length + FindRoom(compound, args);
        private readonly bool _wantsHandles = args.Wanted.Has(Nfs4Attr.FileHandle);
        private int _count;

        public override bool WantsAttributes => true;

        public Nfs4Bitmap Wanted => args.Wanted;

        public FileSystemStatistics Space { get; set; }

        public Nfs4Locations? Locations { get; set; }

        /// <summary>The names that lead to other exports. Those without a description are left out.</summary>
        public List<(byte[] Name, Described? Root)> Junctions { get; } = [];

        public override ulong ChooseEnd(ulong proposed)
        {
            var end = ListingVerifier.ChooseEnd(args.Cookie, args.Verifier, proposed);
            _output.WriteUInt64(ListingVerifier.Of(end));
            return end;
        }

        public override bool Visit(in DirectoryEntry entry)
        {
            if (entry.Cookie < FileSystemLimits.FirstEntryCookie) return true;
            foreach (var (name, root) in Junctions)
            {
                if (entry.Name.SequenceEqual(name)) return root is null || TryAdd(entry.Cookie, name, root.Value);
            }

            var inode = entry.Attributes!.Value;
            var handle = _wantsHandles ? compound.Current.At.HandleOf(inode) : default;
            return TryAdd(entry.Cookie, entry.Name, new Described { Inode = inode, Handle = handle, Space = Space, Locations = Locations });
        }

        public bool TryAdd(ulong cookie, ReadOnlySpan<byte> name, in Described described)
        {
            var start = _output.Length;
            _output.WriteBoolean(true);
            _output.WriteUInt64(cookie);
            _output.WriteOpaque(name);
            AttributeWriter.Write(_output, args.Wanted, described, compound.MinorVersion);
            var fits = _output.Length + (2 * sizeof(uint)) <= _end;
            if (fits) _count++;
            else _output.Truncate(start);
            return fits;
        }

        // An empty list would look like the end of the directory.
        public Nfs4Status End(bool isAtEnd)
        {
            _output.WriteBoolean(false);
            _output.WriteBoolean(isAtEnd);
            return _count == 0 && !isAtEnd ? Nfs4Status.TooSmall : Nfs4Status.Ok;
        }

        private static int FindRoom(Compound compound, in ReadDir4Args args)
        {
            var left = compound.Slot.Session!.Fore.ReplyBytesMax - (long)RpcReply.AcceptedBytes - compound.Output.Length;
            return (int)Math.Min(Math.Min(args.BytesMax, Nfs4Protocol.TransferBytesMax), left);
        }
    }
}
