using System.Text;

namespace Gateway.Smb.Trees;

/// <summary>Resolves the path in a TREE_CONNECT request to a share.</summary>
internal static class SharePath
{
    public static Share? Find(SmbRequest request, ReadOnlySpan<byte> path)
    {
        if (ShareNameOf(path) is not { } name) return null;
        if (request.Server.Shares.TryFind(name, out var share)) return share;

        request.Server.ShareMissed?.Invoke(name, request.Session.ClientAddress);
        return null;
    }

    // \\server\share, in UTF-16.
    private static string? ShareNameOf(ReadOnlySpan<byte> path)
    {
        var text = Encoding.Unicode.GetString(path);
        var last = text.LastIndexOf('\\');
        var name = text[(last + 1)..];
        return name.Length == 0 || name.Contains('\0', StringComparison.Ordinal) ? null : name;
    }
}
