using System.Runtime.InteropServices;
using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>Translates a failure to open a file into a CREATE response.</summary>
internal static class CreateFailure
{
    public static async ValueTask<NtStatus> RespondAsync(CreateCall call, OpenResult result)
    {
        switch (result.Status)
        {
            case FileStatus.StoppedOnSymbolicLink:
                call.Request.ErrorData = await DescribeLinkAsync(call, result);
                return NtStatus.StoppedOnSymlink;

            // There is a file where the path needs a directory.
            case FileStatus.NotDirectory when result.NamesLeft > 0:
                return NtStatus.ObjectPathNotFound;
            case FileStatus.NotDirectory when call.Path is { EndsInSeparator: true, NamesIndex: false }
                && (call.Options & CreateOptions.DirectoryFile) == 0:
                return NtStatus.ObjectNameInvalid;
            default:
                return call.Past is null ? result.Status.ToNtStatus() : CreateInHistory.Translate(result.Status);
        }
    }

    /// <summary>MS-SMB2 2.2.2.2.1: the client resolves the link itself.</summary>
    private static async ValueTask<byte[]> DescribeLinkAsync(CreateCall call, OpenResult result)
    {
        var link = await call.Files.Links.ReadAsync(result.Attributes.Inode, Caller.Root);
        var text = Encoding.UTF8.GetString(link.Target.Span).Replace('/', '\\');
        var namesLeft = call.Past?.CountLeft(result.NamesLeft) ?? result.NamesLeft;
        return SymbolicLinkError.ToBytes(
            Encoding.Unicode.GetBytes(text), UnparsedBytes(call, namesLeft), isRelative: !text.StartsWith('\\'));
    }

    private static int UnparsedBytes(CreateCall call, int namesLeft)
    {
        // This message was parsed before, so parsing succeeds again.
        var text = CreateRequest.TryParse(call.Request.Message.Span, out var asked)
            ? MemoryMarshal.Cast<byte, char>(asked.Name)
            : default;
        var start = text.Length;
        while (start > 0)
        {
            // Trailing dots and a trailing separator are not names, and belong to the unparsed part.
            var separator = text[..start].LastIndexOfAny('\\', '/');
            var isName = text[(separator + 1)..start] is not ("" or ".");
            if (isName && namesLeft-- == 0) break;
            start = separator;
        }

        return sizeof(char) * (text.Length - Math.Max(start, 0));
    }
}
