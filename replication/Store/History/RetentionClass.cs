namespace Gateway.Replication.Store.History;

/// <summary>Says when the history may give up a slice because space is short (ADR 70). The values are stored.</summary>
public readonly record struct RetentionClass(ulong Value)
{
    /// <summary>It stays for <see cref="HistoryProtection.Period"/>, even if a writer needs the space.</summary>
    public static RetentionClass Protected => default;

    /// <summary>One author wrote and replaced it within one burst of saves. It goes first.</summary>
    public static RetentionClass Superseded => new(1);

    /// <summary>No view by time shows it, so it stays only for a snapshot. Never stored.</summary>
    public static RetentionClass None => new(4);

    /// <summary>It has gone already, and old values still refer to it.</summary>
    internal static RetentionClass Dropped => new(2);

    /// <summary>Its protection has ended. Only for sums, and never stored.</summary>
    internal static RetentionClass Released => new(3);

    internal bool IsScratch => Value >= Author.IdMin;

    /// <summary>An author wrote it and deleted it again. It goes for the writes of that author, or if the author floods.</summary>
    public static RetentionClass ScratchOf(ulong author) => new(author);
}
