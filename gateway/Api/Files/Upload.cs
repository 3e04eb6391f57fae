using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Gateway.FileSystem;

namespace Gateway.Api.Files;

/// <summary>Receives a file under another name, makes it durable, and only then gives it its name.</summary>
internal static class Upload
{
    public static async Task RunAsync(ApiCall call)
    {
        var (visit, path, replace) = (FileVisit.Of(call), call["path"], call.Read("replace", false));
        var place = await visit.LocateAsync(path);
        if (place.Present is { } present && (!replace || present.Type != NodeType.File)) ApiException.Require(FileStatus.Exists, path);

        var partial =
            place with { Name = Encoding.ASCII.GetBytes(".nasgate-upload-" + RandomNumberGenerator.GetHexString(16, lowercase: true)) };
        var made = await visit.Tree.Nodes.MakeAsync(DraftOf(visit, partial), visit.Caller, CancellationToken.None);
        ApiException.Require(made.Status, path);

        var file = made.Node.After!.Value.Node;
        try
        {
            await ReceiveAsync(call, visit, file);
            ApiException.Require(await visit.RenameAsync(partial, file, place, replace), path);
        }
        catch
        {
            // This fails only if the volume is lost. The partial file stays then, and people can see and delete it.
            await visit.Tree.Names.RemoveAsync(partial.Directory.Node, partial.Name, file, visit.Caller, CancellationToken.None);
            throw;
        }
    }

    // A private file must stay private when it is replaced.
    private static NewNode DraftOf(FileVisit visit, FilePlace place)
    {
        var draft = visit.Draft(place, NodeType.File);
        if (place.Present is not { } old) return draft;

        var keepsGroup = visit.Caller.IsRoot || visit.Caller.IsMember(old.Gid);
        return draft with
        {
            Mode = old.Mode & (keepsGroup ? 0b111_111_111u : 0b111_000_111u),
            Uid = visit.Caller.IsRoot ? old.Uid : null,
            Gid = keepsGroup ? old.Gid : null,
        };
    }

    private static async Task ReceiveAsync(ApiCall call, FileVisit visit, NodeId file)
    {
        using var transfer = new Transfer(call.Http);
        ulong? verifier = null;
        for (long offset = 0; await transfer.ReceiveAsync() is { IsEmpty: false } bytes; offset += bytes.Length)
        {
            var written = await visit.Tree.Writer.WriteAsync(
                file, offset, new ReadOnlySequence<byte>(bytes), WriteStability.Unstable, visit.Caller, DataAccess.OwnerOverride, null,
                call.Aborted);
            ApiException.Require(written.Status, call["path"]);
            verifier ??= written.Verifier;
        }

        // With another verifier, buffered writes may have been lost.
        var committed = await visit.Tree.Writer.CommitAsync(file, visit.Caller, call.Aborted);
        ApiException.Require(verifier is null || verifier == committed.Verifier ? committed.Status : FileStatus.Unavailable, call["path"]);
    }
}
