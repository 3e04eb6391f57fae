using System.Runtime.CompilerServices;

namespace Gateway.Replication.Rows.Buffers;

/// <summary>How a write buffer changes one table. The rows below it are those of the file and of an older buffer.</summary>
/// <param name="Puts">The tree of the new rows. They count also within a gap.</param>
/// <param name="Gaps">
/// The tree of the ranges in which all rows below are deleted. The value of a gap is its first key, and its key is that of the next row
/// that stays. So a search passes any number of deleted rows in one step.
/// </param>
/// <param name="IsCleared">All rows below are deleted.</param>
internal record struct TableChanges(int Puts, int Gaps, bool IsCleared);

/// <summary>By the numbers of <see cref="LmdbEnvironment.Tables"/>.</summary>
[InlineArray(1 + LmdbEnvironment.RunTablesCount)]
internal struct ChangedTables
{
    private TableChanges _first;
}
