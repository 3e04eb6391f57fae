using Gateway.FileSystem.Notices;

namespace Gateway.FileSystem.Opens;

/// <summary>Updates the names of opens when files are renamed without an open, as over NFS.</summary>
internal sealed class NameFollower(OpenTable table) : TreeListener
{
    public override bool IsListening => table.Count != 0;

    public override void OnChange(TreeChange change)
    {
        if (change.Kind != TreeChangeKind.Renamed) return;
        table.Follow(change.Inode, change.FromDirectory, change.FromName.Span, change.Directory, change.Name.Span);
    }
}
