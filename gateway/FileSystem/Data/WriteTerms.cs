using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>What a write changes besides the content, and by whom.</summary>
/// <param name="ClearsPrivileges">The file loses set-user-id and set-group-id.</param>
internal readonly record struct WriteTerms(Author Author, bool ClearsPrivileges, KeptTimes Kept);
