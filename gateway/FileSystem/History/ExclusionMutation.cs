using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>Keeps the new files of a directory out of the history, or ends that.</summary>
internal sealed class ExclusionMutation(InodeId directory, bool excludes) : Mutation
{
    public ExclusionOutcome Outcome { get; private set; }

    public override void Execute(MutationContext context) => Outcome = Run(context);

    private ExclusionOutcome Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, directory, out var inode) || !inode.IsDirectory) return ExclusionOutcome.NotDirectory;

        var (all, number) = (ExclusionRows.List(context), directory.Number);
        if (all.Contains(number))
        {
            if (!excludes) ExclusionRows.End(context, number);
            return ExclusionOutcome.Ok;
        }

        if (ExclusionRows.Contains(context, number)) return ExclusionOutcome.BelowAnother;
        if (!excludes) return ExclusionOutcome.NotExcluded;

        // Claims are copied from the history.
        var claims = ClaimRows.Top(context);
        if (number == InodeId.RootInode || Ancestors.Of(context, number).Any(one => one.Number == claims)) return ExclusionOutcome.Reserved;
        if (all.Count >= ExclusionRows.DirectoriesMax) return ExclusionOutcome.TooMany;
        if (HistoryRow.Find(context)?.Kinds.Has(RowKeys.ExclusionPrefix) != true) return ExclusionOutcome.NoHistory;

        ExclusionRows.Begin(context, number);
        return ExclusionOutcome.Ok;
    }
}

internal enum ExclusionOutcome
{
    Ok,
    NotDirectory,
    NotExcluded,

    /// <summary>An excluded directory is above it.</summary>
    BelowAnother,

    /// <summary>The root, or a directory of the claims.</summary>
    Reserved,
    TooMany,
    NoHistory,
}
