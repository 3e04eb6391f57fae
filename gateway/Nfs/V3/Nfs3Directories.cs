using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V3;

/// <summary>READDIR and READDIRPLUS: RFC 1813 §3.3.16, §3.3.17.</summary>
internal sealed class Nfs3Directories(ExportTable exports)
{
    public ValueTask<RpcAcceptStatus> ReadDirAsync(RpcContext call)
    {
        if (!ReadDirArgs.TryParse(call.Arguments.Span, out var args)) return new(RpcAcceptStatus.GarbageArguments);

        var at = exports.Enter(call, args.Directory, out var directory);
        return ListAsync(call, at, directory, new DirectoryRequest
        {
            Cookie = args.Cookie,
            Verifier = args.CookieVerifier,
            CountMax = args.Count,
            DirectoryCount = args.Count,
            Plus = false,
        });
    }

    public ValueTask<RpcAcceptStatus> ReadDirPlusAsync(RpcContext call)
    {
        if (!ReadDirPlusArgs.TryParse(call.Arguments.Span, out var args)) return new(RpcAcceptStatus.GarbageArguments);

        var at = exports.Enter(call, args.Directory, out var directory);
        return ListAsync(call, at, directory, new DirectoryRequest
        {
            Cookie = args.Cookie,
            Verifier = args.CookieVerifier,
            CountMax = args.CountMax,
            DirectoryCount = args.DirectoryCount,
            Plus = true,
        });
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<RpcAcceptStatus> ListAsync(
        RpcContext call, Admission at, InodeId directory, DirectoryRequest request)
    {
        var status = at.Outcome.ToNfs3();
        if (status == Nfs3Status.Ok && !ListingVerifier.IsKnown(request.Cookie, request.Verifier))
            status = Nfs3Status.BadCookie;
        if (status == Nfs3Status.Ok && request.CountMax < DirectoryListWriter.EmptyBytes)
            status = Nfs3Status.TooSmall;

        Nfs3Attributes? attributes = null;
        if (status == Nfs3Status.Ok)
        {
            var list = new DirectoryList(call.Output, at, request);
            var read = await at.Tree.Directories.ListAsync(directory, request.Cookie, list, at.Caller, call.Aborted);
            attributes = read.Directory?.ToNfs3();
            status = read.Status.ToNfs3();
            if (status == Nfs3Status.Ok && list.IsStuck) status = Nfs3Status.TooSmall;
            if (status == Nfs3Status.Ok && attributes is { } known)
            {
                list.Writer.End(read.EndOfDirectory, known);
                return RpcAcceptStatus.Success;
            }
        }
        else
        {
            attributes = (await at.AttributesAsync(directory))?.ToNfs3();
        }

        call.Output.Truncate(0);
        DirectoryListRes.WriteFailure(call.Output, status, attributes);
        return RpcAcceptStatus.Success;
    }

    private readonly record struct DirectoryRequest
    {
        public required ulong Cookie { get; init; }

        public required ulong Verifier { get; init; }

        public required uint CountMax { get; init; }

        public required uint DirectoryCount { get; init; }

        public required bool Plus { get; init; }
    }

    /// <summary>Encodes entries into the reply while the file system walks over them.</summary>
    private sealed class DirectoryList(XdrWriter output, Admission at, DirectoryRequest request) : DirectoryVisitor
    {
        private bool _refused;

        public override bool WantsAttributes => request.Plus;

        /// <summary>Set once the directory is being listed.</summary>
        public DirectoryListWriter Writer { get; private set; } = null!;

        /// <summary>True when an entry alone is too long for the reply. An empty list would look like the end of the directory.</summary>
        public bool IsStuck => _refused && Writer.Count == 0;

        public override ulong ChooseEnd(ulong proposed)
        {
            var end = ListingVerifier.ChooseEnd(request.Cookie, request.Verifier, proposed);
            Writer = DirectoryListWriter.Begin(
                output, ListingVerifier.Of(end), Math.Min(request.CountMax, Nfs3Protocol.TransferBytesMax),
                request.DirectoryCount);
            return end;
        }

        public override bool Visit(in DirectoryEntry entry)
        {
            var added = request.Plus ? TryAddPlus(entry) : Writer.TryAdd(entry.FileId, entry.Name, entry.Cookie);
            _refused |= !added;
            return added;
        }

        private bool TryAddPlus(in DirectoryEntry entry)
        {
            // The parent may lie outside the export. A client that wants its handle asks LOOKUP, which checks that.
            if (entry.Attributes is not { } attributes || (at.IsConfined && FileName.IsDotDot(entry.Name)))
                return Writer.TryAdd(entry.FileId, entry.Name, entry.Cookie, null, null);

            return Writer.TryAdd(
                entry.FileId, entry.Name, entry.Cookie, attributes.ToNfs3(), at.HandleOf(attributes));
        }
    }
}
