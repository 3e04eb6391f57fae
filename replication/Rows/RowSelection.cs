namespace Gateway.Replication.Rows;

/// <summary>True for the keys of the rows that are selected.</summary>
public delegate bool RowFilter(ReadOnlySpan<byte> key);

/// <summary>Some of the rows of a volume.</summary>
/// <param name="Ranges">All of them lie in these, and others may.</param>
/// <param name="Contains">Selects their keys.</param>
public sealed record RowSelection(IReadOnlyList<KeyRange> Ranges, RowFilter Contains);

/// <summary>Neighbouring keys.</summary>
/// <param name="First">The least.</param>
/// <param name="End">Behind the last.</param>
public readonly record struct KeyRange(ReadOnlyMemory<byte> First, ReadOnlyMemory<byte> End);
