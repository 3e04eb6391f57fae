namespace Gateway.FileSystem.Names;

/// <summary>The result of a path walk through symbolic links.</summary>
/// <param name="Walk">As for a path without links; its names are those of the location that was reached.</param>
/// <param name="Missing">The name that was not found, in the path or in a link's target.</param>
/// <param name="Link">Set when the last name of the path is a link that was followed.</param>
internal readonly record struct LinkWalkResult(WalkResult Walk, ReadOnlyMemory<byte> Missing, FollowedLink? Link);
