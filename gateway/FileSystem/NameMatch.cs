namespace Gateway.FileSystem;

/// <summary>How a name from a client is matched against the entries of a directory.</summary>
public enum NameMatch
{
    /// <summary>Byte for byte.</summary>
    Exact,

    /// <summary>
    /// The exact match, or else the oldest entry that matches ignoring case. A path walk finally tries the oldest entry with that short
    /// name.
    /// </summary>
    IgnoreCase,

    /// <summary>
    /// The same, and a path walk also finds a name with decomposed letters by its composed form. For macOS, which sends only that.
    /// </summary>
    IgnoreCaseAndForm,
}
