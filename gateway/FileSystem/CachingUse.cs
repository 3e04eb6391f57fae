namespace Gateway.FileSystem;

/// <summary>The effect of an operation without an open on a file.</summary>
public enum CachingUse
{
    /// <summary>Reads the content or size, or tests locks.</summary>
    Read,

    /// <summary>Changes the content or size, or locks a range.</summary>
    Write,

    /// <summary>Removes the name.</summary>
    Unname,
}
