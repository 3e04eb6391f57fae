using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Files;

/// <summary>
/// The names in a directory of one export that lead to another. Version 4 has no MOUNT, so only the lookups of a path can tell which export
/// is meant (RFC 8881 §7).
/// </summary>
internal static class Junctions
{
    /// <summary>False spares most exports the search.</summary>
    public static bool MayExist(Compound compound) => compound.Current.At.Export?.Place is { HasChildren: true };

    /// <summary>The wanted pseudo directories whose parent has the path of the current directory.</summary>
    public static async ValueTask<(Nfs4Status Status, List<PseudoDirectory> Found)> FindAsync(
        Compound compound, Func<PseudoDirectory, bool> isWanted)
    {
        var (export, found) = (compound.Current.At.Export!, new List<PseudoDirectory>());
        foreach (var children in export.Place!.ListUpToExports(compound.Call.Peer).Where(isWanted).GroupBy(child => child.Parent!))
        {
            byte[][] names = [.. export.DirectoryNames, .. children.Key.Path.Skip(export.PathNames.Count)];
            var parent = await RootWalk.FindAsync(export.Tree, names, compound.Call.Aborted);
            if (parent.Status == FileStatus.Ok && export.HandleOf(parent.Tree, parent.Inode) == compound.Current.Handle)
                found.AddRange(children);

            // The client must not get the rule of the outer export because the search has failed.
            if (parent.Status is not (FileStatus.Ok or FileStatus.NoEntry or FileStatus.NotDirectory)) return (parent.Status.ToNfs4(), []);
        }

        return (Nfs4Status.Ok, found);
    }

    /// <summary>The real directory that an outer export has at the path of a pseudo directory, or else that one itself.</summary>
    public static async ValueTask<(Nfs4Status Status, Place Found)> EnterAsync(Compound compound, PseudoDirectory directory)
    {
        var outer = directory;
        while (outer is not null && !outer.IsExportFor(compound.Call.Peer)) outer = outer.Parent;
        if (outer is null || compound.Exports.FindAt(outer) is not { } export) return (Nfs4Status.Ok, new Place(directory));

        var (status, found) = await PathOperations.EnterAsync(compound, export, [.. directory.Path.Skip(outer.Path.Count)]);
        return status == Nfs4Status.NoEntry ? (Nfs4Status.Ok, new Place(directory)) : (status, found);
    }
}
