using Gateway.FileSystem;
using Gateway.FileSystem.Trees;

namespace Gateway.Nfs.Rpc;

/// <summary>A program's decision to let one caller of a connection use one volume. The connection caches it.</summary>
internal interface IAdmission
{
    FileTree Tree { get; }

    /// <summary>The caller after squashing.</summary>
    Caller Caller { get; }
}
