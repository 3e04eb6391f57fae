using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Opens;

/// <summary>Converts between an open and its row.</summary>
internal static class OpenRecords
{
    /// <summary>Call under the lock of the opened file.</summary>
    public static OpenRecord Of(Open open, PersistentGrant grant) => new()
    {
        Grant = grant,
        Type = open.Type,
        Action = open.Action,
        Oplock = open.Caching.Oplock,
        LeaseKey = open.Caching.Lease?.Key ?? Guid.Empty,
        Share = open.Share,
        Access = open.Access,
        Options = open.Options,
        DeletePending = open.Deletion.IsPending,
        Uid = open.Token.Caller.Uid,
        Gid = open.Token.Caller.Gid,
        File = open.File,
        Content = open.Inode,
        Root = open.Root,
        Directory = open.Directory,
        Name = open.OpenedName.Place.Name,
        Stream = open.StreamName.ToArray(),
        Client = open.Client,
    };

    /// <summary>The request that recreates the open, whose client is disconnected.</summary>
    public static OpenRequest RequestOf(OpenRecord record, SecurityToken token) => new()
    {
        Root = record.Root,
        Path = [],
        Stream = record.Stream,
        Access = record.Access,
        Share = record.Share,
        Disposition = OpenDisposition.Open,
        Options = record.Options,
        Token = token,
        Client = record.Client,
        Holder = AbsentHolder.Instance,
    };
}
