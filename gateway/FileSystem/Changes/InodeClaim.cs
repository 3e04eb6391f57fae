using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Claims an inode that is about to be created. Called inside the mutation before anything is changed, so that the inode is never visible
/// unclaimed. Nothing is created unless it returns Ok. Must not block.
/// </summary>
/// <param name="rows">The mutation. A successful claim writes its rows there.</param>
/// <param name="file">The file or directory.</param>
/// <param name="content">The stream if one is created, otherwise the same as <paramref name="file"/>.</param>
/// <remarks>The claimant must release the claim itself when the mutation does not end with Ok.</remarks>
internal delegate FileStatus InodeClaim(MutationContext rows, InodeId file, InodeId content);
