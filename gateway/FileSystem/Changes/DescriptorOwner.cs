using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Changes;

/// <summary>The owner, group and permission bits that correspond to a descriptor.</summary>
internal readonly record struct DescriptorOwner(uint Uid, uint Gid, uint Mode)
{
    /// <summary>An owner or group SID without a POSIX id leaves the current one unchanged.</summary>
    public static DescriptorOwner Of(SecurityDescriptor descriptor, SidMap sids, uint uid, uint gid, bool directory)
    {
        if (descriptor.Owner is { } owner && sids.UidOf(owner) is { } user) uid = user;
        if (descriptor.Group is { } group && sids.GidOf(group) is { } found) gid = found;
        return new DescriptorOwner(uid, gid, ModeMapping.ToMode(descriptor, sids, uid, gid, directory));
    }
}
